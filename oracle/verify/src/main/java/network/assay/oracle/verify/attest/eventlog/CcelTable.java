package network.assay.oracle.verify.attest.eventlog;

import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.wire.ByteReader;

/**
 * ACPI's {@value #BYTES}-byte CCEL table, which locates the event log in a guest's memory.
 *
 * @param ccType 1 for SEV, 2 for TDX
 * @param ccSubtype 0 if there is no subtype
 * @param logBytesMin the minimum length of the log area
 * @param logAddress the start address of the log area
 */
public record CcelTable(int ccType, int ccSubtype, long logBytesMin, long logAddress) {
  /** The table's size: a 36-byte header, type, subtype, two reserved bytes, length and address. */
  public static final int BYTES = 56;

  private static final long SIGNATURE = 0x4343454cL;

  /** Whether the bytes have a CCEL table's size and signature. */
  public static boolean looksLike(byte[] raw) {
    return raw.length == BYTES && raw[0] == 'C' && raw[1] == 'C' && raw[2] == 'E' && raw[3] == 'L';
  }

  /**
   * Parses a table.
   *
   * @throws AttestException if it is malformed or its checksum is wrong
   */
  public static CcelTable read(byte[] raw) {
    ByteReader in = new ByteReader(raw, "CCEL table");
    long signature = in.u32be();
    long length = in.u32le();
    in.skip(28);
    int sum = 0;
    for (byte b : raw) {
      sum += b;
    }
    if (signature != SIGNATURE || length != BYTES || raw.length != BYTES || (sum & 0xff) != 0) {
      throw new AttestException(
          "CCEL_TABLE", raw.length + " bytes, checksum " + (sum & 0xff), "a table of 56 bytes, 0");
    }
    int type = in.u8();
    int subtype = in.u8();
    in.skip(2);
    CcelTable table = new CcelTable(type, subtype, in.u64le(), in.u64le());
    in.end();
    return table;
  }
}
