package network.assay.oracle.verify.receipt;

import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of checking a receipt.
 *
 * @param checks the checks in the order in which they ran, ending with the first failure
 * @param verdict the job's verdict; null if a check of the authenticated part failed
 * @param committeeDigest the reporting committee's digest, computed from its keys
 */
public record ReceiptVerdict(
    List<Check> checks, @Nullable PackedVerdict verdict, @Nullable Bytes32 committeeDigest) {
  /**
   * One named check. On failure, {@code detail} gives the reason, usually with the actual and
   * expected values.
   */
  public record Check(String name, boolean passed, String detail) {}

  public ReceiptVerdict {
    checks = List.copyOf(checks);
  }

  public boolean accepted() {
    return verdict != null && checks.stream().allMatch(Check::passed);
  }
}
