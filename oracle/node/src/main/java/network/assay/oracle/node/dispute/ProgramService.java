package network.assay.oracle.node.dispute;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.service.dispute.EvidenceAccess;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.service.program.ProgramTransfer;
import network.assay.contracts.wire.FilePart;
import network.assay.contracts.wire.FileProgress;
import network.assay.contracts.wire.OracleProgramsGrpc;
import network.assay.contracts.wire.ProgramList;
import network.assay.contracts.wire.RerunQuery;
import network.assay.contracts.wire.RerunState;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.StatusQuery;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.program.Reruns;
import network.assay.oracle.verify.ChainJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the files of programs' jobs from their devices, and serves them like other evidence. */
final class ProgramService extends OracleProgramsGrpc.OracleProgramsImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramService.class);
  private static final int FILES_MAX = FilePackage.FILES_MAX_EXTENDED + ProgramJob.UNITS_MAX;

  /** Time for a consumer to fetch a result that its provider withholds. */
  private static final Duration KEEP_MIN = Duration.ofDays(1);

  private final Inquiry.Tools tools;
  private final EvidencePolicy policy;
  private final Reruns reruns;
  private final Object[] locks = Stream.generate(Object::new).limit(64).toArray();
  private final Map<Long, ChainJob> certified = Collections.synchronizedMap(BoundedMap.lru(1_024));

  ProgramService(Inquiry.Tools tools, EvidencePolicy policy, Reruns reruns) {
    this.tools = tools;
    this.policy = policy;
    this.reruns = reruns;
  }

  @Override
  public void listPrograms(StatusQuery query, StreamObserver<ProgramList> response) {
    EvidenceService.respond(
        response,
        () ->
            ProgramList.newBuilder()
                .addAllIds(reruns.ready().stream().map(Wire::bytes).toList())
                .build());
  }

  @Override
  public void getRerun(RerunQuery query, StreamObserver<RerunState> response) {
    EvidenceService.respond(response, () -> reruns.peers().state(query.getJobId()));
  }

  @Override
  public void putFilePart(FilePart part, StreamObserver<FileProgress> response) {
    EvidenceService.respond(
        response,
        () -> {
          ChainJob job = uploaded(part.getAccess());
          synchronized (locks[Math.floorMod(job.jobId(), locks.length)]) {
            return store(job, part);
          }
        });
  }

  /**
   * A job whose device signed this access, and that is a certified program here or has an open
   * case.
   */
  private ChainJob uploaded(SignedStruct access) {
    long jobId = EvidenceAccess.fromWords(Wire.words(access).words()).jobId();
    Address caller = policy.caller(access);
    ChainJob job =
        Optional.ofNullable(certified.get(jobId))
            .or(() -> ReportedVerdict.of(tools.chain(), jobId).map(ReportedVerdict::job))
            .or(() -> tools.chain().job(jobId).map(JobOnChain::job))
            .filter(found -> found.device().equals(caller))
            .orElseThrow(EvidencePolicy::denied);
    if (certified.containsKey(jobId)
        || tools
            .store()
            .inTransaction(tx -> AppealEvidence.of(tx, jobId))
            .filter(own -> JobSpec.parse(EvidenceBundle.parse(own.bundle()).spec()).isReplayed())
            .isPresent()) {
      certified.put(jobId, job);
    } else if (!policy.isOpen(jobId)) {
      throw Refusal.notNow("NOT_DRAWN", "Send this oracle the certificate first.");
    }
    return job;
  }

  private FileProgress store(ChainJob job, FilePart part) {
    JobFiles files = reruns.files(job.jobId());
    FileRef file = file(part);
    var sizes = files.sizes();
    if (!files.has(file)
        && (sizes.getCount() > FILES_MAX
            || sizes.getSum() > reruns.bytesMax(tools.chain().committee(job.epoch()).n()))) {
      throw Refusal.invalid("TOO_LONG", "The job's files exceed what its program allows.");
    }
    try {
      return FileProgress.newBuilder()
          .setStoredBytes(files.append(file, part.getOffset(), part.getData().toByteArray()))
          .setComplete(files.has(file))
          .build();
    } catch (IOException e) {
      LOG.error("A file of job {} cannot be stored: {}", JobIds.text(job.jobId()), e.toString());
      reruns.failedToStore(job.jobId());
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void getFilePart(FilePart part, StreamObserver<FilePart> response) {
    EvidenceService.respond(
        response,
        () -> {
          try (InputStream in =
              reruns
                  .files(policy.check(part.getAccess(), part.getGrant()).verdict().jobId())
                  .open(file(part))) {
            in.skipNBytes(part.getOffset());
            return FilePart.newBuilder()
                .setData(ByteString.copyFrom(in.readNBytes(ProgramTransfer.PART_BYTES)))
                .build();
          } catch (IOException _) {
            throw new Refusal(
                Status.Code.NOT_FOUND, "UNKNOWN_FILE", "This oracle does not hold that file.");
          }
        });
  }

  private static FileRef file(FilePart part) {
    return new FileRef(part.getTotalBytes(), Wire.bytes32(part.getRoot()));
  }

  /** Deletes the files of jobs that can no longer get a verdict or a case. */
  void prune(long nowS) {
    for (long jobId : reruns.jobs()) {
      JobFiles files = reruns.files(jobId);
      try {
        if (Files.getLastModifiedTime(files.folder())
                .toInstant()
                .plus(KEEP_MIN)
                .isBefore(Instant.now())
            && !policy.isOpen(jobId)
            && ReportedVerdict.of(tools.chain(), jobId)
                .map(verdict -> nowS > verdict.challengeUntil() + tools.keepS())
                .orElseGet(
                    () -> tools.chain().job(jobId).filter(job -> job.liable(nowS)).isEmpty())) {
          files.delete();
        }
      } catch (IOException | ChainException e) {
        LOG.warn("The files of job {} cannot be deleted: {}", JobIds.text(jobId), e.toString());
      }
    }
  }
}
