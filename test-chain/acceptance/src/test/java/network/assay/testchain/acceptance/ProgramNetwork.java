package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.agent.execute.Ports;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.bindings.abi.TestDollarAbi;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetPrograms;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;

/** A network that sells programs, with the consumer's commands. Its roles are not started yet. */
record ProgramNetwork(Devnet devnet, DevnetPrograms programs) {
  static final Progress PROGRESS = new Progress(new PrintWriter(System.out, true, UTF_8));

  static ProviderSetup provider(Path folder, String name, long price, UnaryOperator<Ports> ports)
      throws IOException {
    return new ProviderSetup(name, "cpu", BigInteger.valueOf(price), 1, ports)
        .withContainers(
            new ProviderSetup.ContainerSetup(
                "auto",
                folder.resolve("containers-" + name),
                DevnetPrograms.images(),
                Optional.empty(),
                false));
  }

  static void assumeSandbox(Path folder) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Optional<String> unfit =
        Sandboxes.byName(
                "auto", ContainerHome.open(folder.resolve("containers-worker"), List.of(), 1, 1))
            .unfit();
    assumeTrue(
        unfit.isEmpty() && Files.exists(Path.of("/bin/busybox")),
        unfit.orElse("BusyBox is missing."));
  }

  static ProgramNetwork prepare(Path folder, List<ProviderSetup> providers, List<Path> manifests)
      throws Exception {
    Devnet devnet =
        Devnet.prepare(
            StoryChain.kind(),
            folder,
            providers,
            PROGRESS,
            MarketParams.development()
                .challengedFor(20)
                .liableFor(DevnetPrograms.LIABILITY_WINDOW_S),
            CourtParams.development().votingFor(600));
    return new ProgramNetwork(devnet, DevnetPrograms.start(devnet, manifests));
  }

  /** Runs a consumer's command, which must exit with this code, and returns all that it printed. */
  String assay(int code, StringWriter out, Object... words) {
    Stream<String> own =
        Stream.of(
            "--network=" + devnet.coordinatorUrl(),
            "--rpc=" + devnet.chain().rpc(),
            "--key=" + devnet.layout().keyFile("consumer"),
            "--orders=" + devnet.layout().orders());
    PrintWriter both = new PrintWriter(out, true);
    int exit =
        ConsumerCommand.execute(
            both,
            both,
            Stream.concat(Stream.of(words).map(String::valueOf), own).toArray(String[]::new));
    PROGRESS.say(out.toString());
    assertThat(exit).as(out::toString).isEqualTo(code);
    return out.toString();
  }

  void awaitOffers(int count) throws Exception {
    try (var api = new CoordinatorApi(devnet.coordinatorUrl())) {
      Steps.until(
          count + " offers",
          () ->
              api.get("/v1/network")
                      .path("offers")
                      .valueStream()
                      .filter(offer -> offer.path("unit").asString().equals("job"))
                      .count()
                  >= count);
    }
  }

  BigInteger staked(String provider) {
    return devnet.contracts().money().stake(devnet.providerAddress(provider)).staked();
  }

  long balance(Address account) {
    return devnet.contracts().money().tokenBalance(account).longValueExact();
  }

  /**
   * All that an account has paid. Unlike its balance, this does not depend on when a refund
   * arrives.
   */
  long paid(Address account) {
    LogFilter filter =
        LogFilter.of(List.of(devnet.contracts().deployment().token()))
            .events(TestDollarAbi.Transfer.TYPE)
            .naming(1, account);
    return devnet.rpc().logs().allIfAffordable(filter, 0).orElseThrow().stream()
        .mapToLong(
            log -> log.decode(TestDollarAbi.Transfer.TYPE).orElseThrow().value().longValueExact())
        .sum();
  }

  void stop() throws Exception {
    programs.close();
    devnet.close();
    try (var states = Files.newDirectoryStream(devnet.layout().folder(), "containers-*")) {
      for (Path state : states) {
        DevnetPrograms.removeSandbox(state);
      }
    }
  }
}
