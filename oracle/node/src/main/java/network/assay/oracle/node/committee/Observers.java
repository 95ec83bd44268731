package network.assay.oracle.node.committee;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.wire.ObservationLists;
import network.assay.oracle.report.Signed;

/** Recovers the signers of the stored observations and votes behind a consensus decision. */
public final class Observers {
  private Observers() {}

  /** An observation and its signer, which is empty if the signature is invalid. */
  public record Seen(Observation observation, Optional<Address> signer) {}

  /** Returns a job's observations from the bytes that {@link SeenObservations} produced. */
  public static List<Seen> read(byte[] kept, long jobId, Eip712Domain domain) {
    return read(parse(kept), jobId, domain);
  }

  /**
   * Returns a job's observations from lists in their wire format.
   *
   * @throws network.assay.contracts.protocol.ProtocolException if the lists are malformed
   */
  public static List<Seen> read(ObservationLists lists, long jobId, Eip712Domain domain) {
    return ListCodec.kept(lists).stream()
        .filter(one -> one.entry().jobId() == jobId)
        .map(one ->
            new Seen(one.entry(), Secp256k1.recover(one.body().digest(domain), one.signature())))
        .toList();
  }

  private static ObservationLists parse(byte[] kept) {
    try {
      return ObservationLists.parseFrom(kept);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("stored observations cannot be read", e);
    }
  }

  /** Extracts one job's observations for export, each with its Merkle proof and signature. */
  public static ObservationLists about(byte[] kept, long jobId) {
    return ListCodec.encode(
        ListCodec.kept(parse(kept)).stream().filter(one -> one.entry().jobId() == jobId).toList());
  }

  /** Recovers the messages' signers, and skips invalid signatures. */
  public static List<Address> of(
      Eip712Domain domain, List<? extends Signed<? extends TypedStruct>> messages) {
    return messages.stream()
        .flatMap(one -> Secp256k1.recover(one.body().digest(domain), one.signature()).stream())
        .toList();
  }
}
