package network.assay.agent.evidence.tee;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import network.assay.agent.execute.PortException;

/**
 * Requests a signed quote of a TPM 2.0's PCRs through the kernel's resource manager (TPM 2.0
 * Library, part 3, TPM2_Quote). A TPM alone proves only what booted, because the machine's owner
 * controls its bus. It therefore supports no platform grade above "boot".
 */
public final class TpmQuote {
  public static final Path DEVICE = Path.of("/dev/tpmrm0");

  /** The persistent TPM handle of the attestation key on Azure's confidential VMs. */
  public static final int AZURE_AK = 0x81000003;

  private static final int SESSIONS = 0x8002;
  private static final int QUOTE = 0x158;
  private static final int PASSWORD = 0x40000009;
  private static final int SHA256 = 0x000b;
  private static final int NULL = 0x0010;
  private static final int ANSWER_BYTES_MAX = 4096;

  @FunctionalInterface
  interface Chip {
    byte[] ask(byte[] command) throws IOException;
  }

  private final Chip chip;
  private final int key;

  TpmQuote(Chip chip, int key) {
    this.chip = chip;
    this.key = key;
  }

  /**
   * The structure that the TPM signed, and its signature.
   *
   * @param attested TPMS_ATTEST
   * @param signature TPMT_SIGNATURE
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  public record Quote(byte[] attested, byte[] signature) {}

  /** Opens the TPM for quotes with the key at this persistent handle. Throws if there is no TPM. */
  public static TpmQuote open(int key) throws PortException {
    return new TpmQuote(device(), key);
  }

  static Chip device() throws PortException {
    if (!Files.exists(DEVICE)) {
      throw new PortException("This machine has no TPM 2.0: " + DEVICE + " is missing.");
    }
    return TpmQuote::askDevice;
  }

  private static byte[] askDevice(byte[] command) throws IOException {
    try (RandomAccessFile device = new RandomAccessFile(DEVICE.toFile(), "rw")) {
      device.write(command);
      byte[] answer = new byte[ANSWER_BYTES_MAX];
      int length = device.read(answer);
      return Arrays.copyOf(answer, Math.max(0, length));
    }
  }

  /**
   * Requests a quote of SHA-256 PCRs.
   *
   * @param qualifying at most 64 bytes that the signature covers
   * @param pcrs the registers to quote: bit i selects PCR i, from 0 to 23
   */
  public Quote quote(byte[] qualifying, int pcrs) throws PortException {
    try {
      return parse(chip.ask(command(qualifying, pcrs)));
    } catch (IOException e) {
      throw new PortException("the TPM gave no quote: " + e.getMessage(), e);
    }
  }

  byte[] command(byte[] qualifying, int pcrs) {
    if (qualifying.length > 64 || (pcrs >>> 24) != 0) {
      throw new IllegalArgumentException(
          "expected at most 64 bytes and PCRs below 24, got " + qualifying.length + " and " + pcrs);
    }
    int length = 10 + 4 + 4 + 9 + 2 + qualifying.length + 2 + 4 + 2 + 1 + 3;
    return ByteBuffer.allocate(length)
        .putShort((short) SESSIONS)
        .putInt(length)
        .putInt(QUOTE)
        .putInt(key)
        // The authorization area: one password session with an empty password.
        .putInt(9)
        .putInt(PASSWORD)
        .putShort((short) 0)
        .put((byte) 0)
        .putShort((short) 0)
        .putShort((short) qualifying.length)
        .put(qualifying)
        .putShort((short) NULL)
        .putInt(1)
        .putShort((short) SHA256)
        .put((byte) 3)
        .put((byte) pcrs)
        .put((byte) (pcrs >> 8))
        .put((byte) (pcrs >> 16))
        .array();
  }

  static Quote parse(byte[] answer) throws PortException {
    ByteBuffer in = ByteBuffer.wrap(answer);
    if (answer.length < 16) {
      throw new PortException(
          "The TPM's response has an invalid length of " + answer.length + " bytes.");
    }
    int tag = Short.toUnsignedInt(in.getShort());
    int length = in.getInt();
    int code = in.getInt();
    if (code != 0) {
      throw new PortException(
          "The quote failed with TPM error 0x" + Integer.toHexString(code) + ".");
    }
    if (tag != SESSIONS || length != answer.length) {
      throw new PortException(
          "The TPM's response is malformed: it has tag " + tag + " and " + length + " bytes.");
    }
    int parameters = in.getInt();
    if (parameters < 4 || parameters > in.remaining()) {
      throw new PortException(
          "The TPM's response is too short for parameters of " + parameters + " bytes.");
    }
    int size = Short.toUnsignedInt(in.getShort());
    if (size == 0 || size > parameters - 2) {
      throw new PortException(
          "The TPM's attested structure has an invalid size of " + size + " bytes.");
    }
    byte[] attested = new byte[size];
    in.get(attested);
    byte[] signature = new byte[parameters - 2 - size];
    in.get(signature);
    return new Quote(attested, signature);
  }
}
