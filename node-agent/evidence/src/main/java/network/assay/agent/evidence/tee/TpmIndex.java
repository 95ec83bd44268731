package network.assay.agent.evidence.tee;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;

/**
 * A TPM's non-volatile index, used with the owner's empty password (TPM 2.0 Library, part 3,
 * section 31).
 */
record TpmIndex(TpmQuote.Chip chip, int handle) {
  private static final int NO_SESSIONS = 0x8001;
  private static final int SESSIONS = 0x8002;
  private static final int NV_DEFINE_SPACE = 0x12a;
  private static final int NV_WRITE = 0x137;
  private static final int NV_READ = 0x14e;
  private static final int NV_READ_PUBLIC = 0x169;
  private static final int OWNER = 0x40000001;
  private static final int PASSWORD = 0x40000009;
  private static final int SHA256 = 0x000b;
  private static final int OWNER_WRITES_AND_READS = 0x00020002;
  private static final int UNKNOWN_FIRST_HANDLE = 0x18b;
  private static final int HEADER_BYTES = 10;
  private static final int SESSION_BYTES = 9;

  /** The smallest buffer for such data that TPMs have. */
  private static final int CHUNK_BYTES = 512;

  /** Empty if the index is not defined. */
  OptionalInt size() throws IOException {
    ByteBuffer answer = ask(NO_SESSIONS, NV_READ_PUBLIC, buffer().putInt(handle));
    if (answer.getInt(HEADER_BYTES - 4) == UNKNOWN_FIRST_HANDLE) {
      return OptionalInt.empty();
    }
    byte[] area = sized(succeeded(answer));
    if (area.length < 2) {
      throw malformed();
    }
    return OptionalInt.of(Short.toUnsignedInt(ByteBuffer.wrap(area).getShort(area.length - 2)));
  }

  void define(int bytes) throws IOException {
    ByteBuffer area =
        buffer()
            .putInt(handle)
            .putShort((short) SHA256)
            .putInt(OWNER_WRITES_AND_READS)
            .putShort((short) 0)
            .putShort((short) bytes)
            .flip();
    ByteBuffer body =
        authorised(buffer().putInt(OWNER))
            .putShort((short) 0)
            .putShort((short) area.limit())
            .put(area);
    var _ = succeeded(ask(SESSIONS, NV_DEFINE_SPACE, body));
  }

  /** Writes up to 512 bytes at the start. */
  void write(byte[] data) throws IOException {
    var _ =
        succeeded(
            ask(
                SESSIONS,
                NV_WRITE,
                access().putShort((short) data.length).put(data).putShort((short) 0)));
  }

  byte[] read(int bytes) throws IOException {
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    while (data.size() < bytes) {
      int wanted = Math.min(CHUNK_BYTES, bytes - data.size());
      ByteBuffer answer =
          succeeded(
              ask(
                  SESSIONS,
                  NV_READ,
                  access().putShort((short) wanted).putShort((short) data.size())));
      // The size of the parameters comes first.
      byte[] chunk = sized(answer.position(Math.min(answer.limit(), HEADER_BYTES + 4)));
      if (chunk.length != wanted) {
        throw malformed();
      }
      data.writeBytes(chunk);
    }
    return data.toByteArray();
  }

  private ByteBuffer access() {
    return authorised(buffer().putInt(OWNER).putInt(handle));
  }

  private static ByteBuffer authorised(ByteBuffer handles) {
    return handles
        .putInt(SESSION_BYTES)
        .putInt(PASSWORD)
        .putShort((short) 0)
        .put((byte) 0)
        .putShort((short) 0);
  }

  private static ByteBuffer buffer() {
    return ByteBuffer.allocate(2 * CHUNK_BYTES);
  }

  private ByteBuffer ask(int tag, int code, ByteBuffer body) throws IOException {
    int length = HEADER_BYTES + body.position();
    byte[] answer =
        chip.ask(
            ByteBuffer.allocate(length)
                .putShort((short) tag)
                .putInt(length)
                .putInt(code)
                .put(body.flip())
                .array());
    if (answer.length < HEADER_BYTES) {
      throw malformed();
    }
    return ByteBuffer.wrap(answer).position(HEADER_BYTES);
  }

  private ByteBuffer succeeded(ByteBuffer answer) throws IOException {
    int code = answer.getInt(HEADER_BYTES - 4);
    if (code != 0) {
      throw new IOException("index 0x%08x gave TPM error 0x%x".formatted(handle, code));
    }
    return answer;
  }

  private byte[] sized(ByteBuffer answer) throws IOException {
    try {
      byte[] bytes = new byte[Short.toUnsignedInt(answer.getShort())];
      answer.get(bytes);
      return bytes;
    } catch (BufferUnderflowException _) {
      throw malformed();
    }
  }

  private IOException malformed() {
    return new IOException("index 0x%08x gave a malformed response".formatted(handle));
  }
}
