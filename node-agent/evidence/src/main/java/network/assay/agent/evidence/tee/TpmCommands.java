package network.assay.agent.evidence.tee;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Map;
import network.assay.agent.execute.PortException;

/** Encodes the sessionless TPM2_ReadPublic and TPM2_PCR_Read (TPM 2.0 Library, part 3). */
final class TpmCommands {
  private static final int NO_SESSIONS = 0x8001;
  private static final int READ_PUBLIC = 0x173;
  private static final int PCR_READ = 0x17e;
  private static final int SHA256 = 0x000b;
  private static final int HEADER = 10;

  private TpmCommands() {}

  static byte[] readPublic(int key) {
    return header(HEADER + 4, READ_PUBLIC).putInt(key).array();
  }

  /** Extracts the key's TPMT_PUBLIC from a TPM2_ReadPublic response. */
  static byte[] publicArea(byte[] answer) throws PortException {
    try {
      ByteBuffer in = parameters(answer, "a public area");
      return sized(in, 1024, "public area");
    } catch (BufferUnderflowException e) {
      throw new PortException("The TPM's public area is truncated.", e);
    }
  }

  /** Encodes TPM2_PCR_Read for the SHA-256 bank. Bit i of {@code pcrs} selects PCR i, 0 to 23. */
  static byte[] readPcrs(int pcrs) {
    return header(HEADER + 10, PCR_READ)
        .putInt(1)
        .putShort((short) SHA256)
        .put((byte) 3)
        .put((byte) pcrs)
        .put((byte) (pcrs >> 8))
        .put((byte) (pcrs >> 16))
        .array();
  }

  /**
   * Parses a TPM2_PCR_Read response into the map. A TPM returns at most eight registers a call.
   *
   * @return the bit set of the returned registers
   */
  static int pcrs(byte[] answer, int asked, Map<Integer, byte[]> into) throws PortException {
    try {
      ByteBuffer in = parameters(answer, "registers");
      var _ = in.getInt(); // Skip the field pcrUpdateCounter.
      int selections = in.getInt();
      int bank = Short.toUnsignedInt(in.getShort());
      int bytes = in.get();
      if (selections != 1 || bank != SHA256 || bytes != 3) {
        throw new PortException(
            "The TPM returned %s selections of bank %s instead of the SHA-256 registers."
                .formatted(selections, bank));
      }
      int came = (in.get() & 0xff) | ((in.get() & 0xff) << 8) | ((in.get() & 0xff) << 16);
      int digests = in.getInt();
      if (came == 0 || (came & ~asked) != 0 || digests != Integer.bitCount(came)) {
        throw new PortException(
            "The TPM returned %s digests for bits %s instead of the requested registers."
                .formatted(digests, came));
      }
      for (int i = 0; i < 24; i++) {
        if ((came >> i & 1) != 0) {
          into.put(i, sized(in, 32, "register"));
        }
      }
      return came;
    } catch (BufferUnderflowException e) {
      throw new PortException("The TPM's list of registers is truncated.", e);
    }
  }

  private static ByteBuffer header(int length, int code) {
    return ByteBuffer.allocate(length).putShort((short) NO_SESSIONS).putInt(length).putInt(code);
  }

  private static ByteBuffer parameters(byte[] answer, String what) throws PortException {
    ByteBuffer in = ByteBuffer.wrap(answer);
    int tag = Short.toUnsignedInt(in.getShort());
    int length = in.getInt();
    int code = in.getInt();
    if (code != 0) {
      throw new PortException(
          "Reading " + what + " failed with TPM error 0x" + Integer.toHexString(code) + ".");
    }
    if (tag != NO_SESSIONS || length != answer.length) {
      throw new PortException(
          "The TPM's response is malformed: it has tag " + tag + " and " + length + " bytes.");
    }
    return in;
  }

  private static byte[] sized(ByteBuffer in, int max, String what) throws PortException {
    int size = Short.toUnsignedInt(in.getShort());
    if (size == 0 || size > max || size > in.remaining()) {
      throw new PortException(
          "The TPM's response is too short for a " + what + " of " + size + " bytes.");
    }
    byte[] bytes = new byte[size];
    in.get(bytes);
    return bytes;
  }
}
