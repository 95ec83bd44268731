package network.assay.oracle.node.dispute;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultComplaint;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.dispute.EvidenceFiles;
import network.assay.contracts.service.dispute.Reveals;
import network.assay.contracts.wire.EvidenceList;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.node.program.Reruns;
import network.assay.oracle.node.store.DisputeFiles;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.opening.Coverage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects and reviews the evidence for one verdict over several polling rounds. The evidence comes
 * from the provider's upload and from each configured oracle. Only one thread may use an instance
 * at a time.
 */
public final class Inquiry {
  private static final Logger LOG = LoggerFactory.getLogger(Inquiry.class);

  /**
   * The maximum number of oracles that are queried at once. Each download may hold {@link
   * EvidenceFiles#PARTS_MAX} parts in memory.
   */
  private static final int SOURCES_AT_ONCE = 4;

  private final Tools tools;
  private final ReportedVerdict verdict;
  private final Committee committee;
  private final FileReviewer reviewer;
  private final Map<ByteString, Optional<FileReview>> reviews = new ConcurrentHashMap<>();
  private final Map<Slot, Integer> downloads = new ConcurrentHashMap<>();
  private final Map<Address, Long> sampledSinceS = new HashMap<>();

  /**
   * The dependencies that all inquiries of a process share.
   *
   * @param domain the DisputeCourt's EIP-712 domain
   * @param reviewing bounds the verifications that run at once
   * @param keepS how long evidence stays available to others after the challenge window ends, in
   *     seconds of chain time
   */
  public record Tools(
      Chain chain,
      Store store,
      Judge judge,
      EcdsaSigner key,
      Eip712Domain domain,
      Semaphore reviewing,
      long keepS,
      Optional<Reruns> reruns) {}

  /** A position in an oracle's list of files. */
  private record Slot(Address oracle, int index) {}

  public Inquiry(Tools tools, ReportedVerdict verdict, List<ResultComplaint> complaints) {
    this.tools = tools;
    this.verdict = verdict;
    this.committee = tools.chain().committee(verdict.job().epoch());
    this.reviewer =
        new FileReviewer(
            tools.judge(), verdict.job(), committee, tools.chain().domains(), complaints);
  }

  /** Queries each source once, and returns all findings so far. */
  public Findings gather(List<EvidenceClient.Source> sources) {
    return gather(sources, Optional.empty());
  }

  /**
   * Queries each source once, and returns all findings so far.
   *
   * @param grant the consumer's signed permission, if the caller is a watchtower that has one
   */
  public Findings gather(List<EvidenceClient.Source> sources, Optional<SignedStruct> grant) {
    long jobId = verdict.jobId();
    tools
        .store()
        .inTransaction(tx -> DisputeFiles.hashes(tx, jobId))
        .forEach((origin, hash) -> {
          if (!reviews.containsKey(hash)) {
            var _ = review(tools.store().inTransaction(tx -> DisputeFiles.file(tx, jobId, origin)));
          }
        });
    Map<Address, String> unanswered =
        sources.stream()
            .gather(
                Gatherers.mapConcurrent(
                    SOURCES_AT_ONCE,
                    source ->
                        querySource(source, grant)
                            .map(problem -> Map.entry(source.oracle(), problem))))
            .flatMap(Optional::stream)
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    long nowS = tools.chain().head().timestampS();
    validReveals(knownReveals())
        .keySet()
        .forEach(member -> sampledSinceS.putIfAbsent(member, nowS));
    return new Findings(
        reviews.values().stream().flatMap(Optional::stream).toList(), sampledSinceS, unanswered);
  }

  /** Fetches and reviews one source's evidence. Returns the first failure, if any. */
  private Optional<String> querySource(EvidenceClient.Source source, Optional<SignedStruct> grant) {
    long nowS = tools.chain().head().timestampS();
    EvidenceClient.Caller caller =
        new EvidenceClient.Caller(tools.key(), tools.domain(), verdict.jobId(), committee, nowS);
    try (EvidenceClient client = EvidenceClient.connect(source, caller, grant)) {
      EvidenceList list = client.list(knownReveals());
      storeReveals(validReveals(list.getDrawRevealsList()));
      return IntStream.range(0, list.getFileHashesCount())
          .mapToObj(
              slot -> download(client, new Slot(source.oracle(), slot), list.getFileHashes(slot)))
          .flatMap(Optional::stream)
          .reduce((first, _) -> first);
    } catch (StatusException e) {
      return Optional.of(EvidenceClient.describe(e));
    }
  }

  /**
   * Downloads and reviews a new file, and returns the failure, if any. Does nothing once fraud is
   * proven. The number of downloads is limited, because an honest file changes only about once per
   * sample. Limits and failures apply per position in an oracle's file list, so that a provider's
   * uploads cannot hide the other files of an honest oracle.
   */
  private Optional<String> download(EvidenceClient client, Slot slot, ByteString hash) {
    if (hash.isEmpty() || reviews.containsKey(hash) || hasFraudProof()) {
      return Optional.empty();
    }
    if (downloads.getOrDefault(slot, 0) > 2 * committee.n()) {
      return Optional.of("The oracle has changed a file too often.");
    }
    try {
      byte[] evidence = client.download(hash);
      for (FileRef file : missingFiles(evidence)) {
        client.programs().download(file, tools.reruns().orElseThrow().files(verdict.jobId()));
      }
      var _ = review(evidence);
      downloads.merge(slot, 1, Integer::sum);
      return Optional.empty();
    } catch (StatusException e) {
      return Optional.of(EvidenceClient.describe(e));
    }
  }

  /** Returns the files that this node lacks and needs to re-run the samples of a program job. */
  private List<FileRef> missingFiles(byte[] bytes) {
    if (tools.reruns().isEmpty()) {
      return List.of();
    }
    try {
      EvidenceCase evidence =
          AppealEvidence.read(bytes)
              .toCase(verdict.job(), committee, tools.chain().domains(), List.of());
      Coverage job = Coverage.of(EvidenceBundle.parse(evidence.bundle()));
      return evidence.openings().stream()
          .filter(opening ->
              opening.bytes().length > Bytes32.SIZE
                  && opening.isBy(
                      verdict.job().device(), job.commit(), evidence.domains().market()))
          .flatMap(opening -> tools.reruns().get().missing(job, opening.bytes()).stream())
          .distinct()
          .toList();
    } catch (ProtocolException _) {
      return List.of();
    }
  }

  private boolean hasFraudProof() {
    return reviews.values().stream()
        .flatMap(Optional::stream)
        .anyMatch(file -> file.kind() == FileReview.Kind.FRAUD);
  }

  /**
   * Reviews a file and caches the result. Returns empty if the file is not evidence of this job, or
   * if this node lacks program files needed for the review.
   */
  Optional<FileReview> review(byte[] bytes) {
    if (!missingFiles(bytes).isEmpty()) {
      return Optional.empty();
    }
    ByteString hash = ByteString.copyFrom(Keccak.hash(bytes).toArray());
    tools.reviewing().acquireUninterruptibly();
    try {
      if (!reviews.containsKey(hash)) {
        reviews.put(hash, reviewUncached(bytes));
      }
      return reviews.getOrDefault(hash, Optional.empty());
    } finally {
      tools.reviewing().release();
    }
  }

  private Optional<FileReview> reviewUncached(byte[] bytes) {
    try {
      AppealEvidence file = AppealEvidence.read(bytes);
      Map<Address, SignedStruct> reveals = validReveals(file.signedReveals());
      Optional<FileReview> review = reviewer.review(file, reveals);
      storeReveals(reveals);
      if (review.filter(found -> found.kind() == FileReview.Kind.FRAUD).isPresent()) {
        storeFraudProof(bytes);
      }
      return review;
    } catch (ProtocolException e) {
      LOG.debug(
          "A file is not evidence of job {}: {}", JobIds.text(verdict.jobId()), e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Stores a proof of fraud for other panel members to download. Otherwise a source could split the
   * vote by serving the proof to only some members.
   */
  private void storeFraudProof(byte[] proof) {
    tools
        .store()
        .inTransaction(tx -> {
          EvidenceFiles.parts(proof)
              .forEach(part ->
                  DisputeFiles.put(
                      tx, verdict.jobId(), DisputeFiles.Origin.PROOF, part, keepUntilS()));
          return true;
        });
  }

  private void storeReveals(Map<Address, SignedStruct> reveals) {
    tools
        .store()
        .inTransaction(tx -> {
          DisputeFiles.putReveals(tx, verdict.jobId(), reveals, keepUntilS());
          return true;
        });
  }

  private long keepUntilS() {
    return verdict.challengeUntil() + tools.keepS();
  }

  private List<SignedStruct> knownReveals() {
    return tools.store().inTransaction(tx -> DisputeFiles.reveals(tx, verdict.jobId()));
  }

  private Map<Address, SignedStruct> validReveals(List<SignedStruct> reveals) {
    return Reveals.byMember(
        reveals, verdict.jobId(), committee, tools.chain().domains().ofCommittee());
  }
}
