package network.assay.contracts.service.program;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.contracts.wire.FilePart;
import network.assay.contracts.wire.FileProgress;
import network.assay.contracts.wire.OracleProgramsGrpc;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.StatusQuery;

/** The calls of {@code OraclePrograms}, for one job and one oracle. */
public record ProgramTransfer(Channel channel, SignedStruct access, SignedStruct grant) {
  public static final int PART_BYTES = 1 << 20;
  private static final long CALL_S = 60;

  private OracleProgramsGrpc.OracleProgramsBlockingV2Stub stub() {
    return OracleProgramsGrpc.newBlockingV2Stub(channel)
        .withDeadlineAfter(CALL_S, TimeUnit.SECONDS)
        .withMaxInboundMessageSize(2 * PART_BYTES);
  }

  private FilePart.Builder part(FileRef file) {
    return FilePart.newBuilder()
        .setAccess(access)
        .setGrant(grant)
        .setRoot(ByteString.copyFrom(file.root().toArray()))
        .setTotalBytes(file.bytes());
  }

  public boolean reruns(Bytes32 program) throws StatusException {
    return stub()
        .listPrograms(StatusQuery.getDefaultInstance())
        .getIdsList()
        .contains(ByteString.copyFrom(program.toArray()));
  }

  /** Sends what the oracle lacks of these files. An oracle without programs needs none. */
  public void upload(Collection<FileRef> files, UnitTask.Source source) throws StatusException {
    try {
      for (FileRef file : files) {
        upload(file, source);
      }
    } catch (IOException e) {
      throw Status.ABORTED.withDescription(e.toString()).asException();
    } catch (StatusException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
    }
  }

  private void upload(FileRef file, UnitTask.Source source) throws IOException, StatusException {
    FileProgress stored = stub().putFilePart(part(file).build());
    try (InputStream in = source.open(file)) {
      for (long at = 0; !stored.getComplete(); at += PART_BYTES) {
        if (stored.getStoredBytes() < at || stored.getStoredBytes() >= file.bytes()) {
          throw new IOException("The oracle did not keep a part.");
        }
        in.skipNBytes(stored.getStoredBytes() - at);
        at = stored.getStoredBytes();
        stored =
            stub()
                .putFilePart(
                    part(file)
                        .setOffset(at)
                        .setData(ByteString.copyFrom(in.readNBytes(PART_BYTES)))
                        .build());
      }
    }
  }

  /** The oracle gets a second for each part, so that a slow one cannot hold its caller. */
  public void download(FileRef file, JobFiles into) throws StatusException {
    var oracle =
        OracleProgramsGrpc.newBlockingV2Stub(channel)
            .withDeadlineAfter(CALL_S + file.bytes() / PART_BYTES, TimeUnit.SECONDS)
            .withMaxInboundMessageSize(2 * PART_BYTES);
    try {
      into.write(
          file,
          out -> {
            for (long at = 0; at < file.bytes(); at += PART_BYTES) {
              oracle.getFilePart(part(file).setOffset(at).build()).getData().writeTo(out);
            }
          });
    } catch (IOException | ProtocolException e) {
      throw Status.DATA_LOSS.withDescription(e.getMessage()).asException();
    }
  }
}
