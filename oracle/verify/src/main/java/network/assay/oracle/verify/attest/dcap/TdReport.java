package network.assay.oracle.verify.attest.dcap;

import java.util.Arrays;
import java.util.Optional;
import network.assay.oracle.verify.attest.Hashes;

/**
 * A trust domain's report body. TDX 1.0 has {@value #BYTES_10} bytes. TDX 1.5 ({@value #BYTES_15}
 * bytes) appends TEE_TCB_SVN_2 and MRSERVICETD. The extended body of type 4 ({@value
 * #BYTES_15_EXTENDED} bytes) further appends the TD's id and its migration history.
 *
 * @param raw the bytes, which must not be modified
 */
record TdReport(byte[] raw) {
  static final int BYTES_10 = 584;
  static final int BYTES_15 = 648;
  static final int BYTES_15_EXTENDED = 885;

  byte[] teeTcbSvn() {
    return part(0, 16);
  }

  byte[] mrSignerSeam() {
    return part(64, 48);
  }

  byte[] seamAttributes() {
    return part(112, 8);
  }

  /** Whether a "TD under debug" attribute (bits 0 to 7) is set. Such a TD is not protected. */
  boolean debug() {
    return raw[120] != 0;
  }

  byte[] reportData() {
    return part(520, 64);
  }

  /** TEE_TCB_SVN_2, the SVNs that the TD would have after a relaunch. Empty before TDX 1.5. */
  Optional<byte[]> teeTcbSvn2() {
    return raw.length >= BYTES_15 ? Optional.of(part(584, 16)) : Optional.empty();
  }

  Optional<String> mrServiceTd() {
    return raw.length >= BYTES_15 ? Optional.of(hex(600, 48)) : Optional.empty();
  }

  String hex(int from, int length) {
    return Hashes.hex(part(from, length));
  }

  private byte[] part(int from, int length) {
    return Arrays.copyOfRange(raw, from, from + length);
  }
}
