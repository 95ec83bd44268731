package network.assay.oracle.tools;

import network.assay.oracle.tools.attest.AttestDstackCommand;
import network.assay.oracle.tools.attest.AttestPinCommand;
import network.assay.oracle.tools.attest.AttestPolicyCommand;
import network.assay.oracle.tools.attest.AttestVerifyCommand;
import network.assay.oracle.tools.collateral.CollateralCommand;
import network.assay.oracle.tools.conformance.ConformanceCommand;
import picocli.CommandLine.Command;

/** {@code assay attest verify|pin|policy|conformance|collateral}. */
@Command(
    name = "attest",
    description = "Verify evidence from trusted execution environments by their vendors' rules.",
    exitCodeOnInvalidInput = AttestVerifyCommand.UNUSABLE,
    subcommands = {
      AttestVerifyCommand.class,
      AttestPinCommand.class,
      AttestDstackCommand.class,
      AttestPolicyCommand.class,
      ConformanceCommand.class,
      CollateralCommand.class
    })
public final class AttestCommand {}
