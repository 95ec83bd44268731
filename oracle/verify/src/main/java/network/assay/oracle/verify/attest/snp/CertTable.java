package network.assay.oracle.verify.attest.snp;

import java.util.ArrayList;
import java.util.List;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.wire.ByteReader;

/**
 * Parses the certificate table that a host returns with an extended report (GHCB specification,
 * 56421). Each 24-byte entry holds a GUID, an offset from the table's start and a length. An
 * all-zero entry ends the table. The host controls the content, so it is untrusted.
 */
final class CertTable {
  /** The entry limit. A usual table has four entries: three certificates and a CRL. */
  private static final int ENTRIES_MAX = 16;

  private static final int ENTRY_BYTES = 24;

  /** The size limit of one entry's content. An AMD certificate has about 1,400 bytes. */
  private static final int CONTENT_BYTES_MAX = 64 << 10;

  /** The size limit of a table. A real table takes only a few 4 kB pages. */
  private static final int TABLE_BYTES_MAX = 256 << 10;

  private CertTable() {}

  /** Cheaply tests whether the bytes start with a table entry whose range is in bounds. */
  static boolean looksLike(byte[] raw) {
    if (raw.length < 3 * ENTRY_BYTES || raw.length > TABLE_BYTES_MAX || raw[0] == 0x30) {
      return false;
    }
    ByteReader reader = new ByteReader(raw, "certificate table");
    reader.skip(16);
    long offset = reader.u32le();
    long length = reader.u32le();
    return offset >= 2 * ENTRY_BYTES && length > 0 && offset + length <= raw.length;
  }

  /**
   * Returns the content of every entry. The entries' GUIDs are ignored, because chain verification
   * determines which certificate is which.
   */
  static List<byte[]> contents(byte[] table) {
    List<byte[]> found = new ArrayList<>();
    ByteReader reader = new ByteReader(table, "certificate table");
    while (true) {
      long guidHigh = reader.u64be();
      long guidLow = reader.u64be();
      long offset = reader.u32le();
      long length = reader.u32le();
      if (guidHigh == 0 && guidLow == 0 && offset == 0 && length == 0) {
        return nonEmpty(found);
      }
      found.add(entry(table, offset, length));
      if (found.size() > ENTRIES_MAX) {
        throw new AttestException(
            "SNP_CERT_TABLE", "more than " + ENTRIES_MAX + " entries", "at most that");
      }
    }
  }

  private static List<byte[]> nonEmpty(List<byte[]> found) {
    if (found.isEmpty()) {
      throw new AttestException("SNP_CERT_TABLE", "no entry", "at least one behind a report");
    }
    return found;
  }

  private static byte[] entry(byte[] table, long offset, long length) {
    boolean sized = length > 0 && length <= CONTENT_BYTES_MAX;
    if (offset < ENTRY_BYTES || !sized || offset + length > table.length) {
      throw new AttestException(
          "SNP_CERT_TABLE",
          "entry at " + offset + " of " + length + " bytes",
          "an entry within " + table.length + " bytes, of at most " + CONTENT_BYTES_MAX);
    }
    return new ByteReader(table, "table").between((int) offset, (int) (offset + length));
  }
}
