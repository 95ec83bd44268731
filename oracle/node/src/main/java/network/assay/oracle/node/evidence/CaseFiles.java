package network.assay.oracle.node.evidence;

import com.google.protobuf.InvalidProtocolBufferException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TelemetryBatch;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.TelemetryConflict;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.replica.ReplicaCase;
import network.assay.oracle.verify.work.OpenedRows;
import network.assay.oracle.verify.work.RevealedDraw;
import network.assay.oracle.verify.work.SignedOpening;

/** Assembles the verifier's input from the stored evidence of one job. Thread-safe. */
final class CaseFiles {
  private final Transactions store;
  private final Domains domains;

  CaseFiles(Transactions store, Domains domains) {
    this.store = store;
    this.domains = domains;
  }

  private record Stored(byte[] bundle, List<byte[]> openings, Optional<byte[]> conflict) {}

  /**
   * Loads a job's evidence for the verifier.
   *
   * @param draws the oracles' sample seeds that this node has received
   * @param replicas the state of all replicas, if the job is replicated
   */
  EvidenceCase collect(
      CaseFacts facts,
      JobOnChain job,
      Committee committee,
      List<RevealedDraw> draws,
      Optional<ReplicaCase> replicas) {
    Stored stored = store.inTransaction(tx -> read(tx, facts));
    try {
      return new EvidenceCase(
          stored.bundle(),
          job.job(),
          committee,
          domains.forVerifier(),
          draws,
          openings(stored.openings()),
          batches(stored.conflict()),
          replicas);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("stored evidence cannot be read", e);
    }
  }

  private static Stored read(Connection tx, CaseFacts facts) {
    return new Stored(
        EvidenceStore.bundle(tx, facts.jobId(), facts.bundleHash()).orElseThrow(),
        EvidenceStore.openings(tx, facts.jobId()),
        EvidenceStore.conflict(tx, facts.jobId()));
  }

  /**
   * Returns the first sample seed that each member revealed for this bundle, with status PENDING.
   * Members that did not sign the certificate are included. This is safe because the work was
   * committed before any seed was known, and correct work passes with any seed.
   */
  static List<RevealedDraw> draws(
      List<SignedWords> reveals, CaseFacts facts, Committee committee, Domains domains) {
    Map<Address, RevealedDraw> draws = new LinkedHashMap<>();
    for (SignedWords signed : reveals) {
      DrawReveal reveal = DrawReveal.fromWords(signed.words());
      if (reveal.jobId() == facts.jobId() && reveal.bundleHash().equals(facts.bundleHash())) {
        Secp256k1.recover(reveal.digest(domains.ofCommittee()), signed.signature())
            .filter(oracle -> committee.indexOf(oracle) >= 0)
            .ifPresent(oracle ->
                draws.putIfAbsent(
                    oracle, new RevealedDraw(oracle, reveal.drawSeed(), RevealedDraw.Due.PENDING)));
      }
    }
    return List.copyOf(draws.values());
  }

  static List<SignedOpening> openings(List<byte[]> messages) throws InvalidProtocolBufferException {
    List<OpeningMessage> openings = new ArrayList<>();
    for (byte[] bytes : messages.subList(0, Math.min(messages.size(), OpenedRows.OPENINGS_MAX))) {
      openings.add(OpeningMessage.parseFrom(bytes));
    }
    return signed(openings);
  }

  static List<SignedOpening> signed(List<OpeningMessage> messages) {
    return messages.stream()
        .map(message ->
            new SignedOpening(
                message.getContent().toByteArray(),
                Signature.of(message.getOpening().getSignature().toByteArray())))
        .toList();
  }

  /** Parses the device's two conflicting telemetry batches, if any, without their readings. */
  private static List<EvidenceBundle.SignedBatch> batches(Optional<byte[]> conflict)
      throws InvalidProtocolBufferException {
    if (conflict.isEmpty()) {
      return List.of();
    }
    TelemetryConflict message = TelemetryConflict.parseFrom(conflict.get());
    return List.of(batch(message.getFirst()), batch(message.getSecond()));
  }

  private static EvidenceBundle.SignedBatch batch(SignedStruct signed) {
    return new EvidenceBundle.SignedBatch(
        TelemetryBatch.fromWords(signed.getWords().toByteArray()),
        Signature.of(signed.getSignature().toByteArray()),
        new byte[0]);
  }
}
