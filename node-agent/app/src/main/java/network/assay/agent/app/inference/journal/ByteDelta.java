package network.assay.agent.app.inference.journal;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The difference between two byte strings that share their start and their end. It is encoded as
 * the two shared lengths, the new head, and the new middle.
 */
final class ByteDelta {
  /**
   * A payload's salt and a transcript's counts always differ, so the comparison starts after them.
   */
  private static final int HEAD_BYTES = 32;

  private static final int LENGTHS_BYTES = 2 * Integer.BYTES;

  private ByteDelta() {}

  static ByteString of(ByteString base, ByteString target) {
    byte[] old = body(base).toByteArray();
    byte[] now = body(target).toByteArray();
    int mismatch = Arrays.mismatch(old, now);
    int start = mismatch < 0 ? now.length : mismatch;
    int end = 0;
    while (start + end < Math.min(old.length, now.length)
        && old[old.length - 1 - end] == now[now.length - 1 - end]) {
      end++;
    }
    return ByteString.copyFrom(ByteBuffer.allocate(LENGTHS_BYTES).putInt(start).putInt(end).flip())
        .concat(head(target))
        .concat(ByteString.copyFrom(now, start, now.length - start - end));
  }

  static ByteString apply(ByteString base, ByteString delta) {
    ByteBuffer lengths = delta.substring(0, LENGTHS_BYTES).asReadOnlyByteBuffer();
    ByteString old = body(base);
    ByteString start = old.substring(0, lengths.getInt());
    ByteString end = old.substring(old.size() - lengths.getInt());
    ByteString changed = delta.substring(LENGTHS_BYTES);
    return head(changed).concat(start).concat(body(changed)).concat(end);
  }

  private static ByteString head(ByteString bytes) {
    return bytes.substring(0, Math.min(HEAD_BYTES, bytes.size()));
  }

  private static ByteString body(ByteString bytes) {
    return bytes.substring(Math.min(HEAD_BYTES, bytes.size()));
  }
}
