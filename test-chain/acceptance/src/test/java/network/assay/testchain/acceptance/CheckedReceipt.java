package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.protocol.Receipt;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;

/** A receipt as its readers check it: with the chain, by the command line and by the page. */
final class CheckedReceipt {
  /** What the newest run left: the vectors in contracts/vectors/receipts are copies of these. */
  private static final Path KEPT = Path.of("target/receipts").toAbsolutePath();

  private CheckedReceipt() {}

  /**
   * Asserts that the receipt is accepted.
   *
   * @param name of the file that is kept
   * @return what the command line said
   */
  static String accepted(Devnet devnet, String name, Receipt receipt) throws IOException {
    try (FaultProxy hosted = FaultProxy.freePlan(devnet.chain().rpc())) {
      return accepted(devnet, name, receipt, hosted.url());
    }
  }

  private static String accepted(Devnet devnet, String name, Receipt receipt, URI rpc)
      throws IOException {
    Path file = Files.createDirectories(KEPT).resolve(name + ".json");
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);
    int code =
        OracleToolsCommand.execute(
            to,
            to,
            "verify",
            Files.write(file, receipt.toJson()).toString(),
            "--deployment",
            devnet.layout().deployment().toString(),
            "--rpc",
            rpc.toString());
    assertThat(code).as(out.toString()).isZero();
    assertThat(page(rpc, file)).startsWith("ACCEPTED: ");
    return out.toString();
  }

  /** What the page's code says after it asked the chain. */
  private static String page(URI rpc, Path receipt) throws IOException {
    Process process =
        new ProcessBuilder("node", "story/chain.mjs", rpc.toString(), receipt.toString())
            .directory(AssayHome.find().resolve("coordinator/app/web").toFile())
            .redirectErrorStream(true)
            .start();
    try (var lines = process.inputReader(UTF_8)) {
      return lines.readAllAsString();
    }
  }
}
