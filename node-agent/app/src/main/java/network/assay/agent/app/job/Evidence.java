package network.assay.agent.app.job;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import network.assay.agent.evidence.BundleAssembler;
import network.assay.agent.execute.AgentJob;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Ticket;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Opening;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;
import org.jspecify.annotations.Nullable;

/**
 * One job's evidence, read from the journal or created if it is missing. Each step reuses what was
 * stored before a restart, so the ciphertext, the WorkCommit and the bundle are each created only
 * once.
 */
final class Evidence {
  private final Ticket ticket;
  private final JobWork work;
  private final Journal journal;
  private final DeviceSigner signer;
  private final BundleAssembler assembler;
  private byte @Nullable [] bundle;

  /** The WorkCommit, if this process encrypted the result itself. Otherwise null. */
  private volatile @Nullable WorkCommit ownCommit;

  Evidence(
      Ticket ticket,
      JobWork work,
      Journal journal,
      DeviceSigner signer,
      BundleAssembler assembler) {
    this.ticket = ticket;
    this.work = work;
    this.journal = journal;
    this.signer = signer;
    this.assembler = assembler;
  }

  boolean isCommitted() {
    return journal.artifact(ticket.jobId(), Artifact.WORK_COMMIT).isPresent();
  }

  byte[] require(Artifact artifact) {
    return journal
        .artifact(ticket.jobId(), artifact)
        .orElseThrow(() ->
            new IllegalStateException("expected " + artifact + " in the journal, got nothing"));
  }

  /** Returns the signed WorkCommit. Its content is stored durably before it is signed. */
  Signed<WorkCommit> commit() {
    long jobId = ticket.jobId();
    if (isCommitted()) {
      return signer.workCommit(WorkCommit.fromWords(require(Artifact.WORK_COMMIT)));
    }
    JobWork.Made made = work.made();
    Bytes32 specHash = ticket.order().specHash();
    byte[] sealed =
        ResultSealing.seal(ticket.order().resultKey(), jobId, specHash, made.plaintext());
    byte[] ciphertext = journal.putOnce(jobId, Artifact.CIPHERTEXT, sealed);
    WorkCommit commit =
        new WorkCommit(
            jobId,
            signer.device(),
            specHash,
            made.seed(),
            made.units(),
            made.rows(),
            made.operandRoot(),
            made.workRoot(),
            made.plaintextRoot(),
            ContentRoot.of(ciphertext),
            ciphertext.length);
    if (Arrays.equals(sealed, ciphertext)) {
      ownCommit = commit;
    }
    return signer.workCommit(
        WorkCommit.fromWords(journal.putOnce(jobId, Artifact.WORK_COMMIT, commit.words())));
  }

  byte[] ciphertext() {
    return require(Artifact.CIPHERTEXT);
  }

  synchronized byte[] bundle() throws PortException {
    byte[] known = bundle;
    if (known == null) {
      long jobId = ticket.jobId();
      Optional<byte[]> journalled = journal.artifact(jobId, Artifact.BUNDLE);
      known =
          journalled.isPresent()
              ? journalled.get()
              : journal.putOnce(jobId, Artifact.BUNDLE, assemble());
      bundle = known;
    }
    return known;
  }

  private byte[] assemble() throws PortException {
    Signed<WorkCommit> commit = commit();
    if (ticket.spec().isAttestedContainer() && !commit.message().equals(ownCommit)) {
      throw ContainerWork.notRunHere();
    }
    return assembler.assemble(
        ticket,
        commit,
        require(Artifact.INPUT),
        ciphertext(),
        require(Artifact.NONCES),
        journal.batches(ticket.jobId()),
        work.section());
  }

  Bytes32 bundleHash() throws PortException {
    return EvidenceBundle.hash(bundle());
  }

  /**
   * Builds the first opening (sampled values with proofs) for an oracle. It covers that oracle's
   * sample, and also the other oracles' samples if the workload can combine them.
   */
  SampleOpening firstOpening(AgentJob job, Address oracle) {
    List<Bytes32> seeds = new ArrayList<>();
    job.reveals()
        .forEach((from, reveal) ->
            seeds.add(from.equals(oracle) ? 0 : seeds.size(), reveal.message().drawSeed()));
    return opening(seeds);
  }

  /** Sends a program job's files to an oracle, which needs them to check the opening. */
  void sendFiles(Committee committee, Address oracle, SampleOpening opening) throws PortException {
    if (work instanceof ProgramWork program) {
      program.sendFiles(committee, oracle, commit().message(), opening.content());
    }
  }

  boolean canOpen() {
    return isCommitted()
        && !ticket.spec().isPaidOnItsBundle()
        && (ticket.order().grade() != Grade.ACCEPTED.code() || isAccepted());
  }

  /** Returns the openings (sampled values with proofs) for the samples that these seeds select. */
  List<SampleOpening> openings(List<Bytes32> seeds) {
    return work.opensOneSample() || seeds.isEmpty()
        ? seeds.stream().map(seed -> opening(List.of(seed))).toList()
        : List.of(opening(seeds));
  }

  private SampleOpening opening(List<Bytes32> seeds) {
    WorkCommit commit = commit().message();
    byte[] content = work.opening(commit, seeds);
    Opening opening = new Opening(ticket.jobId(), commit.workRoot(), Keccak.hash(content));
    return new SampleOpening(signer.opening(opening), content);
  }

  /**
   * Stores the oracles' acknowledgements, unless they are stored already. An appeal needs them, and
   * they cannot be requested again by then.
   */
  synchronized void keepCertificate(Collection<Signed<Ack>> acks) {
    if (journal.artifact(ticket.jobId(), Artifact.CERTIFICATE).isEmpty()) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      for (Signed<Ack> ack : acks) {
        bytes.writeBytes(ack.message().words());
        bytes.writeBytes(ack.signature().toArray());
      }
      byte[] _ = journal.putOnce(ticket.jobId(), Artifact.CERTIFICATE, bytes.toByteArray());
    }
  }

  List<Signed<Ack>> certificate() {
    byte[] bytes = journal.artifact(ticket.jobId(), Artifact.CERTIFICATE).orElse(new byte[0]);
    int words = Ack.TYPE.wordsLength();
    List<Signed<Ack>> acks = new ArrayList<>();
    for (int at = 0; at < bytes.length; at += words + Signature.SIZE) {
      acks.add(
          new Signed<>(
              Ack.fromWords(Arrays.copyOfRange(bytes, at, at + words)),
              Signature.of(Arrays.copyOfRange(bytes, at + words, at + words + Signature.SIZE))));
    }
    return acks;
  }

  Optional<byte[]> storedBundle() {
    return journal.artifact(ticket.jobId(), Artifact.BUNDLE);
  }

  boolean isAccepted() {
    return journal.artifact(ticket.jobId(), Artifact.ACCEPTANCE).isPresent();
  }

  /**
   * Verifies and stores the consumer's Acceptance of this result.
   *
   * @param bytes untrusted bytes from the coordinator
   */
  void accepted(byte[] bytes) throws PortException {
    WorkCommit commit = commit().message();
    Acceptance want = Acceptance.of(commit);
    if (!Acceptance.Signed.isFor(want, bytes, ticket.order().consumer(), signer.market())) {
      throw new PortException(
          "The coordinator sent an invalid acceptance. It must be for result %s and signed by %s."
              .formatted(want.resultHash(), ticket.order().consumer()));
    }
    byte[] _ = journal.putOnce(ticket.jobId(), Artifact.ACCEPTANCE, bytes);
  }
}
