package network.assay.oracle.node.evidence;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.dispute.EvidenceFiles;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.BundleChunk;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.PeerMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.ChainJob;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.work.OpenedRows;
import network.assay.oracle.verify.work.RevealedDraw;
import network.assay.oracle.verify.work.SignedOpening;

/**
 * A job's evidence, as a committee member exports it for an appeal panel. The file holds the
 * device's evidence bundle, then length-prefixed peer messages: the quorum's acknowledgements
 * (certificate), the oracles' sample seeds, and the sampled values with proofs (openings).
 *
 * <p>The sender is untrusted. It can omit parts but cannot forge any: a quorum acknowledged the
 * bundle, the oracles signed their seeds, and the device signed the openings.
 */
@SuppressWarnings("ArrayRecordComponent") // The array holds raw bytes, and is not copied.
public record AppealEvidence(
    byte[] bundle,
    AckCertificate certificate,
    List<SignedWords> reveals,
    List<OpeningMessage> openings) {
  /** The size limit of an evidence file, which allows for a bundle and all stored openings. */
  public static final int BYTES_MAX =
      EvidenceBundle.BYTES_MAX + (OpenedRows.OPENINGS_MAX + 1) * SignedOpening.BYTES_MAX;

  public AppealEvidence {
    reveals = List.copyOf(reveals);
    openings = List.copyOf(openings);
  }

  /** Loads a job's evidence. Returns empty if this node lacks the certificate or the bundle. */
  public static Optional<AppealEvidence> of(Connection tx, long jobId) {
    try {
      Optional<byte[]> stored = EvidenceStore.certificate(tx, jobId);
      if (stored.isEmpty()) {
        return Optional.empty();
      }
      AckCertificate certificate = AckCertificate.parseFrom(stored.get());
      List<OpeningMessage> openings = new ArrayList<>();
      for (byte[] opening : EvidenceStore.openings(tx, jobId)) {
        openings.add(OpeningMessage.parseFrom(opening));
      }
      List<SignedWords> reveals =
          EvidenceStore.reveals(tx, jobId).stream()
              .map(each -> new SignedWords(each.words(), each.signature()))
              .toList();
      return EvidenceStore.bundle(tx, jobId, Wire.bytes32(certificate.getBundleHash()))
          .map(bundle -> new AppealEvidence(bundle, certificate, reveals, openings));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("stored evidence cannot be read", e);
    }
  }

  public byte[] toBytes() {
    return EvidenceFiles.write(bundle, certificate, signedReveals(), openings);
  }

  public List<SignedStruct> signedReveals() {
    return reveals.stream().map(each -> Wire.struct(each.words(), each.signature())).toList();
  }

  /**
   * Builds the verifier's input from this evidence and the oracles' sample seeds ({@code draws}).
   *
   * @throws ProtocolException if a quorum of this committee never acknowledged this bundle
   */
  public EvidenceCase toCase(
      ChainJob job, Committee committee, Domains domains, List<RevealedDraw> draws) {
    List<SignedWords> acks =
        certificate.getAcksList().stream().limit(Committee.SIZE_MAX + 1L).map(Wire::words).toList();
    EvidenceChecks.certificate(job.jobId(), EvidenceBundle.hash(bundle), acks, committee, domains);
    return new EvidenceCase(
        bundle,
        job,
        committee,
        domains.forVerifier(),
        draws,
        CaseFiles.signed(openings),
        List.of());
  }

  /** Parses an untrusted evidence file. */
  public static AppealEvidence read(byte[] file) {
    ByteArrayInputStream in = new ByteArrayInputStream(file);
    AckCertificate certificate = AckCertificate.getDefaultInstance();
    List<SignedWords> reveals = new ArrayList<>();
    List<OpeningMessage> openings = new ArrayList<>();
    try {
      BundleChunk bundle = BundleChunk.parseDelimitedFrom(in);
      for (PeerMessage next = PeerMessage.parseDelimitedFrom(in);
          next != null;
          next = PeerMessage.parseDelimitedFrom(in)) {
        switch (next.getBodyCase()) {
          case CERTIFICATE -> certificate = next.getCertificate();
          case DRAW_REVEAL -> reveals.add(Wire.words(next.getDrawReveal()));
          case OPENING -> openings.add(next.getOpening());
          default -> throw new ProtocolException("UNKNOWN_MESSAGE", "evidence", next.getBodyCase());
        }
      }
      if (bundle == null || openings.size() > OpenedRows.OPENINGS_MAX) {
        throw new ProtocolException(
            "NO_EVIDENCE",
            "a bundle with at most " + OpenedRows.OPENINGS_MAX + " openings",
            "none");
      }
      return new AppealEvidence(bundle.getData().toByteArray(), certificate, reveals, openings);
    } catch (IOException e) {
      throw new ProtocolException(
          "NO_EVIDENCE", "a file of assay oracle panel evidence", String.valueOf(e.getMessage()));
    }
  }

  /**
   * The result of verifying the evidence.
   *
   * @param draws the number of oracles whose sample the device delivered completely, with proofs
   * @param wanted the number of such samples that the committee needs for a verdict
   */
  public record Judged(Assessment assessment, int draws, int wanted) {}

  /**
   * Verifies the evidence as the committee does. A missing opening does not count against the
   * provider, because it may be missing only from this file.
   *
   * @param job the job's state when the committee judged it
   * @throws ProtocolException if a quorum of this committee never acknowledged this bundle
   */
  public Judged judge(Judge judge, ChainJob job, Committee committee, Domains domains) {
    Bytes32 bundleHash = EvidenceBundle.hash(bundle);
    List<SignedWords> acks =
        certificate.getAcksList().stream().limit(Committee.SIZE_MAX + 1L).map(Wire::words).toList();
    EvidenceChecks.certificate(job.jobId(), bundleHash, acks, committee, domains);
    CaseFacts facts = CaseFacts.of(job.epoch(), bundleHash, EvidenceBundle.parse(bundle));
    List<Predicate<Bytes32>> opened =
        openings.stream().map(message -> opened(message, facts, domains)).toList();
    List<RevealedDraw> draws =
        CaseFiles.draws(reveals, facts, committee, domains).stream()
            .filter(draw -> opened.stream().anyMatch(one -> one.test(draw.seed())))
            .toList();
    EvidenceCase evidence =
        new EvidenceCase(
            bundle,
            job,
            committee,
            domains.forVerifier(),
            draws,
            CaseFiles.signed(openings),
            List.of());
    int wanted = facts.coverage().needsOpening() ? committee.quorum() : 0;
    return new Judged(judge.assess(evidence), draws.size(), wanted);
  }

  /** Returns a test for whether {@code message} is valid and contains a given seed's sample. */
  private static Predicate<Bytes32> opened(
      OpeningMessage message, CaseFacts facts, Domains domains) {
    try {
      return EvidenceChecks.opening(message, facts, domains).seeds();
    } catch (ProtocolException nobodys) {
      return _ -> false;
    }
  }
}
