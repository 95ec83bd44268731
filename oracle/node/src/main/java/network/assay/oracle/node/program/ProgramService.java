package network.assay.oracle.node.program;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.service.program.ProgramTransfer;
import network.assay.contracts.wire.FilePart;
import network.assay.contracts.wire.FileProgress;
import network.assay.contracts.wire.OracleProgramsGrpc;
import network.assay.contracts.wire.ProgramList;
import network.assay.contracts.wire.RerunQuery;
import network.assay.contracts.wire.RerunState;
import network.assay.contracts.wire.StatusQuery;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.verify.ChainJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the files of programs' jobs from their devices, and serves them like other evidence. */
public final class ProgramService extends OracleProgramsGrpc.OracleProgramsImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramService.class);
  private static final int FILES_MAX = FilePackage.FILES_MAX_EXTENDED + ProgramJob.UNITS_MAX;

  /** Time for a consumer to fetch a result that its provider withholds. */
  private static final Duration KEEP_MIN = Duration.ofDays(1);

  private final Chain chain;
  private final FileAccess access;
  private final Reruns reruns;
  private final Object[] locks = Stream.generate(Object::new).limit(64).toArray();

  public ProgramService(Chain chain, FileAccess access, Reruns reruns) {
    this.chain = chain;
    this.access = access;
    this.reruns = reruns;
  }

  @Override
  public void listPrograms(StatusQuery query, StreamObserver<ProgramList> response) {
    Refusal.respond(
        response,
        () ->
            ProgramList.newBuilder()
                .addAllIds(
                    reruns.ready().stream().map(id -> ByteString.copyFrom(id.toArray())).toList())
                .build());
  }

  @Override
  public void getRerun(RerunQuery query, StreamObserver<RerunState> response) {
    Refusal.respond(response, () -> reruns.peers().state(query.getJobId()));
  }

  @Override
  public void putFilePart(FilePart part, StreamObserver<FileProgress> response) {
    Refusal.respond(
        response,
        () -> {
          ChainJob job = access.checkUpload(part.getAccess());
          synchronized (locks[Math.floorMod(job.jobId(), locks.length)]) {
            return store(job, part);
          }
        });
  }

  private FileProgress store(ChainJob job, FilePart part) {
    JobFiles files = reruns.files(job.jobId());
    FileRef file = file(part);
    var sizes = files.sizes();
    if (!files.has(file)
        && (sizes.getCount() > FILES_MAX
            || sizes.getSum() > reruns.bytesMax(chain.committee(job.epoch()).n()))) {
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
    Refusal.respond(
        response,
        () -> {
          try (InputStream in =
              reruns
                  .files(access.checkDownload(part.getAccess(), part.getGrant()))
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
    return new FileRef(part.getTotalBytes(), Bytes32.of(part.getRoot().toByteArray()));
  }

  /** Deletes the files of jobs that can no longer get a verdict or a case. */
  public void prune(long nowS) {
    for (long jobId : reruns.jobs()) {
      JobFiles files = reruns.files(jobId);
      try {
        if (Files.getLastModifiedTime(files.folder())
                .toInstant()
                .plus(KEEP_MIN)
                .isBefore(Instant.now())
            && !access.isNeeded(jobId, nowS)) {
          files.delete();
        }
      } catch (IOException | ChainException e) {
        LOG.warn("The files of job {} cannot be deleted: {}", JobIds.text(jobId), e.toString());
      }
    }
  }
}
