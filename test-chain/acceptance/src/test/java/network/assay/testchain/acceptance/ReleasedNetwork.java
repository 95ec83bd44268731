package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.polling;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import network.assay.contracts.cli.ContractsCommand;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetLayout;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import org.assertj.core.api.ThrowingConsumer;
import tools.jackson.databind.JsonNode;

/**
 * A development network on the contracts that commit de007ee deployed, and the protocol team's
 * commands for it. The note beside {@code de007ee.zip} says how the fixture was made.
 */
public record ReleasedNetwork(Devnet devnet) implements AutoCloseable {
  /** What a command printed with {@code --json}, and its exit code. */
  record Output(int exitCode, JsonNode json) {}

  public static ReleasedNetwork prepare(Path folder, List<ProviderSetup> providers)
      throws IOException {
    return prepare(folder, providers, ReleasedNetwork::replayed);
  }

  /** The same keys and network file, deployed by the {@code assay deploy} of another release. */
  public static ReleasedNetwork deployedBy(
      ThrowingConsumer<List<?>> deploy, Path folder, List<ProviderSetup> providers)
      throws IOException {
    return prepare(
        folder,
        providers,
        (chain, layout) -> {
          assertThatCode(
                  () -> {
                    Files.delete(layout.deployment());
                    deploy.accept(
                        List.of(
                            "--network",
                            networkFile(layout, chain, "funder"),
                            "--out",
                            layout.deployment(),
                            "--yes"));
                  })
              .doesNotThrowAnyException();
          return chain;
        });
  }

  private static ReleasedNetwork prepare(
      Path folder,
      List<ProviderSetup> providers,
      BiFunction<TestChain, DevnetLayout, TestChain> deploy)
      throws IOException {
    unpack(folder);
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    DevnetLayout layout = new DevnetLayout(folder);
    return new ReleasedNetwork(
        Devnet.adopt(
            (data, funder) ->
                deploy.apply(TestChain.start(TestChain.Kind.ANVIL, data, funder), layout),
            folder,
            providers,
            progress));
  }

  private static void unpack(Path folder) throws IOException {
    try (var zip = new ZipInputStream(ReleasedNetwork.class.getResourceAsStream("de007ee.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      }
    }
  }

  private static TestChain replayed(TestChain chain, DevnetLayout layout) {
    try (RpcEndpoints rpc =
        RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), TestChain.CHAIN_ID))) {
      List<String> signed = Files.readAllLines(layout.folder().resolve("transactions.txt"));
      List<String> hashes =
          signed.stream().map(each -> rpc.read("a replay", node -> node.sendRaw(each))).toList();
      polling("the old deployment")
          .until(() -> rpc.read("a receipt", node -> node.receipt(hashes.getLast())).isPresent());
      updateOracleStakeHash(rpc, layout.deployment());
      return chain;
    } catch (IOException e) {
      chain.close();
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      chain.close();
      throw e;
    }
  }

  /** Its code holds the time of its creation. Every other hash must match as it was recorded. */
  private static void updateOracleStakeHash(RpcEndpoints rpc, Path book) throws IOException {
    Deployment.Contract stake =
        Deployment.parse(Files.readAllBytes(book)).contracts().get("OracleStake");
    String code = rpc.read("the code", node -> node.code(stake.address().hex()));
    String hash = Keccak.hash(Hex.decode(code, 1 << 16)).hex();
    Files.writeString(book, Files.readString(book).replace(stake.codeHash().hex(), hash));
  }

  Path newBook() {
    return devnet.layout().folder().resolve("upgraded.json");
  }

  /** The network file that de007ee deployed, with this endpoint, a signer and a named panel. */
  Path networkFile(String signer) throws IOException {
    return networkFile(devnet.layout(), devnet.chain(), signer);
  }

  private static Path networkFile(DevnetLayout layout, TestChain chain, String signer)
      throws IOException {
    Path folder = layout.folder();
    var _ = layout.key(signer);
    String text =
        Files.readString(folder.resolve("network.jsonc"))
            .replace("http://127.0.0.1:8545", chain.rpc().toString())
            .replace(
                "{\"environment\": \"ASSAY_DEPLOYER_KEY\"},",
                "{\"keystore\": \"%s\"}, \"panel\": [\"deployer\"], \"blockTimeS\": 1,"
                    .formatted(layout.keyFile(signer)));
    return Files.writeString(folder.resolve(signer + ".jsonc"), text);
  }

  Output deploy(Path network, Path oldBook, Path newBook, String mode) {
    Path state = devnet.layout().folder().resolve("journal");
    return run(
        "deploy",
        "--network",
        network,
        "--upgrade",
        oldBook,
        "--out",
        newBook,
        "--state",
        state,
        mode);
  }

  /** Runs the upgrade once, and requires that it succeeds. */
  JsonNode upgrade(Path network, String mode) {
    Output output = deploy(network, devnet.layout().deployment(), newBook(), mode);
    assertThat(output.exitCode()).as("%s", output.json()).isZero();
    return output.json();
  }

  /** Takes every step of the upgrade as the funder, and returns the new address book. */
  public Path upgradeFully() throws IOException {
    Path file = networkFile("funder");
    awaitDelay(upgrade(file, "--yes").at("/proposals/0"));
    awaitDelay(upgrade(file, "--yes").at("/proposals/1"));
    assertThat(upgrade(file, "--yes").path("status").asString()).isEqualTo("upgraded");
    return newBook();
  }

  /** Makes a draft's calls as the governor, without the timelock. */
  public void govern(Draft draft) {
    Address governor = devnet.contracts().governance().manager();
    StoryChain.anvil(devnet, "anvil_setBalance", governor.hex(), "0xde0b6b3a7640000");
    call("anvil_impersonateAccount", governor.hex());
    draft
        .calls()
        .forEach(each ->
            call(
                "eth_sendTransactionSync",
                Map.of("from", governor.hex(), "to", each.target().hex(), "data", each.data())));
  }

  /** Runs the doctor, requires that it finds nothing bad, and returns the names of its notes. */
  public List<String> doctorNotes(Path book) {
    Output output = run("doctor", "--rpc", devnet.chain().rpc(), "--deployment", book);
    List<JsonNode> checks = output.json().path("checks").valueStream().toList();
    assertThat(checks)
        .filteredOn(
            check -> !List.of("accepted", "noted").contains(check.path("result").asString()))
        .isEmpty();
    assertThat(output.exitCode()).isZero();
    return checks.stream()
        .filter(check -> check.has("note"))
        .map(check -> check.path("check").asString() + ": " + check.path("note").asString())
        .toList();
  }

  static Output run(Object... words) {
    String[] args =
        Stream.concat(Stream.of(words), Stream.of("--json"))
            .map(String::valueOf)
            .toArray(String[]::new);
    StringWriter out = new StringWriter();
    int exitCode =
        ContractsCommand.execute(
            new PrintWriter(out, true), new PrintWriter(System.err, true, UTF_8), args);
    return new Output(exitCode, Json.mapper().readTree(out.toString()));
  }

  /** Moves the chain's time past the delay of a proposal. */
  void awaitDelay(JsonNode proposal) {
    long nowS = devnet.rpc().read("the time", node -> node.head().timestampS());
    passTime(Math.max(0, proposal.required("readyAtS").asLong() - nowS) + 1);
  }

  void passTime(long seconds) {
    StoryChain.passTime(devnet, seconds);
  }

  void call(String method, Object parameter) {
    StoryChain.anvil(devnet, method, parameter);
  }

  @Override
  public void close() {
    devnet.close();
  }
}
