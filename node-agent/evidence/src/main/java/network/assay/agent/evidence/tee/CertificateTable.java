package network.assay.agent.evidence.tee;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import network.assay.agent.execute.PortException;

/**
 * Parses the certificate table that the host supplies with an SNP report (AMD publication 56421,
 * GHCB, extended guest request): little-endian entries of {@code GUID 16 ‖ u32 offset ‖ u32
 * length}, a GUID of zeros, then the certificates. The host is untrusted, so all bounds are
 * checked.
 */
final class CertificateTable {
  private static final int ENTRY = 24;
  private static final int ENTRIES_MAX = 16;
  private static final int CERTIFICATE_BYTES_MAX = 16 * 1024;

  /** The GUIDs of VCEK, VLEK, ASK and ARK, each in both byte orders that hosts use. */
  private static final Set<String> WANTED =
      Set.of(
          "8d75da6364e66445adc5f4b93be8accd",
          "63da758de6644564adc5f4b93be8accd",
          "c24b07a85aa23e48aae639c045a0b8a1",
          "a8074bc2a25a483eaae639c045a0b8a1",
          "79b3b74aacbbe44fa02f05aef327c782",
          "4ab7b379bbac4fe4a02f05aef327c782",
          "a406b4c003a8524997433fb6014cd0ae",
          "c0b406a4a803495297433fb6014cd0ae");

  private CertificateTable() {}

  /** Returns the certificates in the table's order, or none if the table is empty. */
  static List<byte[]> read(byte[] table) throws PortException {
    List<byte[]> found = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(table).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < ENTRIES_MAX && in.remaining() >= ENTRY; i++) {
      byte[] guid = new byte[16];
      in.get(guid);
      long offset = Integer.toUnsignedLong(in.getInt());
      long length = Integer.toUnsignedLong(in.getInt());
      if (Arrays.equals(guid, new byte[16])) {
        return found;
      }
      if (length > CERTIFICATE_BYTES_MAX || offset + length > table.length) {
        throw new PortException(
            "The host's table of %s bytes cannot hold a certificate of %s bytes at offset %s."
                .formatted(table.length, length, offset));
      }
      if (length > 0 && WANTED.contains(HexFormat.of().formatHex(guid))) {
        found.add(Arrays.copyOfRange(table, (int) offset, (int) (offset + length)));
      }
    }
    if (table.length > 0) {
      throw new PortException("The host's certificate table has no terminator.");
    }
    return found;
  }
}
