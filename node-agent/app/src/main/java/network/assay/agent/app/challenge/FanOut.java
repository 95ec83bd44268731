package network.assay.agent.app.challenge;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import network.assay.agent.app.link.GrpcChallenges;
import network.assay.agent.execute.PortException;

/** Writes the same bytes to several oracles. Drops failed uploads, and throws when none is left. */
final class FanOut extends OutputStream {
  private final List<GrpcChallenges.Upload> open;

  FanOut(List<GrpcChallenges.Upload> uploads) {
    this.open = new ArrayList<>(uploads);
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    byte[] chunk = Arrays.copyOfRange(bytes, offset, offset + length);
    for (GrpcChallenges.Upload upload : List.copyOf(open)) {
      try {
        upload.write(chunk);
      } catch (PortException e) {
        open.remove(upload);
        if (open.isEmpty()) {
          throw new IOException(e.getMessage(), e);
        }
      }
    }
  }
}
