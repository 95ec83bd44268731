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
    Path file = keep(name, receipt);
    String output = command(devnet, rpc, file, 0);
    assertThat(page(rpc, file)).startsWith("ACCEPTED: ");
    return output;
  }

  /** Asserts that the receipt is rejected because the chain has another verdict for its job. */
  static void overturned(Devnet devnet, Receipt receipt, URI rpc) throws IOException {
    Path file = keep("overturned", receipt);
    assertThat(command(devnet, rpc, file, 1)).contains("chain.job", "after an appeal");
    assertThat(page(rpc, file)).startsWith("REJECTED: chain.job");
  }

  private static Path keep(String name, Receipt receipt) throws IOException {
    return Files.write(Files.createDirectories(KEPT).resolve(name + ".json"), receipt.toJson());
  }

  private static String command(Devnet devnet, URI rpc, Path receipt, int expectedCode) {
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);
    int code =
        OracleToolsCommand.execute(
            to,
            to,
            "verify",
            receipt.toString(),
            "--deployment",
            devnet.layout().deployment().toString(),
            "--rpc",
            rpc.toString());
    assertThat(code).as(out.toString()).isEqualTo(expectedCode);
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
