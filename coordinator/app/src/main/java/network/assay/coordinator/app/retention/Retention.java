package network.assay.coordinator.app.retention;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.Deletion;
import network.assay.coordinator.app.objects.Claim;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Deletions;
import network.assay.coordinator.app.store.Deletions.Over;
import network.assay.coordinator.app.store.Deletions.Signed;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Results;
import network.assay.coordinator.app.store.Transaction;

/**
 * Deletes an order's input and results after the shorter of the specification's and this
 * coordinator's retention periods. It signs the deletion and adds that signature to the receipts.
 */
public final class Retention {
  private static final int AT_ONCE = 100;

  private final Database database;
  private final LongSupplier nowS;
  private final Function<Bytes32, Signature> signer;
  private final long deleteAfterS;

  /**
   * @param nowS supplies the chain time, in seconds
   * @param signer signs with the coordinator's key, whose address is the Orders' matcher
   */
  public Retention(
      Database database,
      LongSupplier nowS,
      Function<Bytes32, Signature> signer,
      long deleteAfterS) {
    this.database = database;
    this.nowS = nowS;
    this.signer = signer;
    this.deleteAfterS = deleteAfterS;
  }

  /** Sets the deletion time of ended orders, and deletes the data that is due. */
  public void step() {
    long now = nowS.getAsLong();
    database.run(tx -> {
      for (Over over : Deletions.undated(tx, AT_ONCE)) {
        Deletions.date(tx, over.orderHash(), Math.max(over.endS(), 0) + keptS(over.spec()));
      }
    });
    for (Bytes32 order : database.transaction(tx -> Deletions.due(tx, now, AT_ONCE))) {
      Deletion deletion = new Deletion(order, now);
      Signed signed = new Signed(deletion, signer.apply(deletion.digest()));
      database.run(tx -> delete(tx, signed));
    }
  }

  private long keptS(byte[] spec) {
    try {
      long wanted = spec.length == 0 ? 0 : JobSpec.parse(spec).deleteAfterS();
      return wanted == 0 ? deleteAfterS : Math.min(wanted, deleteAfterS);
    } catch (ProtocolException unreadable) {
      return deleteAfterS;
    }
  }

  private static void delete(Transaction tx, Signed signed) {
    Bytes32 order = signed.deletion().orderHash();
    Deletions.delete(tx, signed);
    tx.sql("UPDATE payments SET input='' WHERE order_hash=?", order).update();
    StoredObjects.release(tx, Claim.orderHolder(order));
    for (Jobs.Attempt attempt : Jobs.attempts(tx, order)) {
      StoredObjects.release(tx, Claim.resultHolder(attempt.jobId()));
      Optional<byte[]> receipt = Results.receipt(tx, attempt.jobId());
      if (receipt.isPresent()) {
        Results.putReceipt(tx, attempt.jobId(), withHints(receipt.get(), signed));
      }
    }
  }

  private static byte[] withHints(byte[] json, Signed signed) {
    Receipt receipt = Receipt.parse(json);
    Map<String, String> hints = new LinkedHashMap<>(receipt.unauthenticated());
    hints.putAll(hints(signed));
    return new Receipt(receipt.format(), receipt.authenticated(), hints).toJson();
  }

  /** Returns the receipt fields that record a deletion. */
  public static Map<String, String> hints(Signed signed) {
    return Map.of(
        Receipt.DELETED_AT,
        Long.toString(signed.deletion().deletedAtS()),
        Receipt.DELETION_SIGNATURE,
        signed.signature().hex());
  }
}
