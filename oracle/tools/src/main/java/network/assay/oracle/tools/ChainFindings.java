package network.assay.oracle.tools;

import java.util.List;
import network.assay.oracle.verify.receipt.ReceiptVerdict;

/**
 * The results of checking a receipt against the chain.
 *
 * @param state the job's state on chain, such as REPORTED or FINAL
 * @param complete false if the chain could not be queried
 */
record ChainFindings(List<ReceiptVerdict.Check> checks, String state, boolean complete) {
  ChainFindings {
    checks = List.copyOf(checks);
  }

  boolean passed() {
    return checks.stream().allMatch(ReceiptVerdict.Check::passed);
  }
}
