package network.assay.oracle.tools.attest;

import java.io.PrintWriter;
import network.assay.oracle.verify.attest.TrustAnchors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay attest policy}. */
@Command(
    name = "policy",
    exitCodeOnInvalidInput = Result.UNUSABLE,
    description =
        "Print the default policy and the vendors' roots. It accepts nothing until a measurement is pinned.")
public final class AttestPolicyCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--json", description = "Print only the policy, in the format of a policy file.")
  private boolean json;

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    out.print(PolicyFile.defaults().text());
    if (!json) {
      out.println("Trusted roots (SHA-256):");
      TrustAnchors.production()
          .all()
          .forEach(root -> out.println("  " + root.sha256() + "  " + root.commonName()));
    }
    out.flush();
  }
}
