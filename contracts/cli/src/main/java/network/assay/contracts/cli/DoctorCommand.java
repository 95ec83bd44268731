package network.assay.contracts.cli;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.check.DeploymentCheck;
import network.assay.contracts.client.check.LivenessCheck;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Diagnoses the machine, the chain and a deployment without changing anything. */
@Command(
    name = "doctor",
    sortOptions = false,
    description =
        "Check this machine and, with --network or --rpc, a chain, its contracts and the models on sale.")
final class DoctorCommand implements Callable<Integer> {
  /** If the latest block is older than this, the chain or the endpoint has stalled. */
  private static final long HEAD_AGE_MAX_S = 60;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ChainOptions chain = new ChainOptions();

  @Option(
      names = "--deployment",
      paramLabel = "FILE",
      description = "Deployment file with the contract addresses.")
  private @Nullable Path deployment;

  @Option(names = "--network", paramLabel = "URL|FILE", description = NetworkAddress.HELP)
  private @Nullable String network;

  @Option(
      names = "--model",
      paramLabel = "NAME",
      description =
          "Fail unless this model is on sale, and say who must act. Uses $ASSAY_NETWORK without --network.")
  private @Nullable String model;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Name stale addresses and weak attestation policies in a node's configuration. Needs --network.")
  private @Nullable Path config;

  @Option(
      names = "--account",
      paramLabel = "ADDRESS",
      description = "Show this account's native token, stablecoin, credit and stake balances.")
  private List<String> accounts = List.of();

  @Option(
      names = "--payer",
      paramLabel = "ADDRESS",
      description = "Also check that this account, such as a coordinator's, can pay for gas.")
  private List<String> payers = List.of();

  @Option(
      names = "--gas-min",
      paramLabel = "WEI",
      defaultValue = "10000000000000000",
      description =
          "Minimum native token balance of each oracle and payer. Default: ${DEFAULT-VALUE}.")
  private BigInteger gasMin = BigInteger.ZERO;

  @Option(
      names = "--all-events",
      description =
          "Check roles and pay even on an endpoint whose narrow log ranges make that take hours.")
  private boolean allEvents;

  @Option(
      names = {"-v", "--verbose"},
      description = "Also list the checks that passed.")
  private boolean verbose;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    Optional<NetworkDescription> described =
        Optional.ofNullable(
                network == null && model != null ? System.getenv("ASSAY_NETWORK") : network)
            .map(NetworkAddress::parse)
            // With --config, load the network description afresh: a cached copy could have the same
            // outdated addresses as the configuration file.
            .map(address -> config == null ? address.loadCached() : address.load());
    if (model != null && described.flatMap(NetworkDescription::coordinator).isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--model needs a coordinator's address in --network.");
    }
    boolean hasChain = chain.isGiven() || described.isPresent();
    if (!hasChain && (deployment != null || !accounts.isEmpty() || !payers.isEmpty())) {
      throw new ParameterException(spec.commandLine(), "Specify the chain with --rpc URL.");
    }
    List<CheckResult> results =
        new ArrayList<>(
            MachineCheck.run(Optional.ofNullable(System.getenv("PATH")).orElse(""), anvil()));
    results.addAll(overrides(described));
    if (config != null) {
      results.addAll(AttestationCheck.run(config));
    }
    if (hasChain) {
      try (RpcEndpoints rpc =
          chain.isGiven() ? chain.open() : described.orElseThrow().openRpc(List.of())) {
        results.addAll(chain(rpc));
        Optional<Deployment> book = Optional.ofNullable(deployment).map(DeploymentFile::read);
        described.ifPresent(each -> book.ifPresent(each::requireSameAs));
        book.or(() -> described.map(NetworkDescription::deployment))
            .ifPresent(at -> contracts(rpc, at, results));
        described
            .flatMap(NetworkDescription::coordinator)
            .ifPresent(
                url -> results.addAll(sales(rpc, described.orElseThrow().deployment(), url)));
      } catch (RpcException e) {
        results.add(new CheckResult.Inconclusive("chain", String.valueOf(e.getMessage())));
      }
    }
    return report(results);
  }

  private List<CheckResult> overrides(Optional<NetworkDescription> described) {
    if (config == null) {
      return List.of();
    }
    return described.isPresent()
        ? OverrideCheck.run(config, described.get())
        : List.of(new CheckResult.Noted("addresses", "not compared, because --network is missing"));
  }

  private List<CheckResult> sales(RpcEndpoints rpc, Deployment at, URI coordinator) {
    AssayContracts contracts = new AssayContracts(rpc, at);
    CommitteeCalls calls = contracts.committee();
    long nowS = rpc.read("the head", RpcNode::head).timestampS();
    return SaleCheck.run(
        coordinator,
        calls.committee(calls.currentEpoch()),
        Optional.ofNullable(model),
        nowS,
        Pauses.read(contracts).at(nowS).notice(Pauses.Market.SESSIONS));
  }

  private static Map<String, Path> anvil() {
    @Nullable String packaged = System.getenv("ASSAY_ANVIL");
    if (packaged != null) {
      return Map.of("anvil", Path.of(packaged));
    }
    @Nullable String home = System.getProperty("assay.home");
    return home == null
        ? Map.of()
        : Map.of("anvil", Path.of(home, "contracts", "node_modules", ".bin", "anvil"));
  }

  private static List<CheckResult> chain(RpcEndpoints rpc) {
    List<CheckResult> results = new ArrayList<>();
    results.add(
        rpc.health().isUp()
            ? new CheckResult.Accepted("endpoints", rpc.health().reason())
            : new CheckResult.Inconclusive("endpoints", rpc.health().reason()));
    if (rpc.size() == 1) {
      results.add(
          new CheckResult.Noted(
              "endpoints", "only one, so payment data is not cross-checked; give --rpc twice"));
    }
    var head = rpc.read("the head", RpcNode::head);
    long ageS = System.currentTimeMillis() / 1_000 - head.timestampS();
    String at =
        "block "
            + head.number()
            + " of chain "
            + rpc.chainId()
            + ", "
            + ageS
            + " s old by this machine's clock";
    boolean fresh = ageS <= HEAD_AGE_MAX_S && ageS >= -HEAD_AGE_MAX_S;
    results.add(
        fresh
            ? new CheckResult.Accepted("head", at)
            : new CheckResult.Noted("head", at + ": " + ClockCheck.explain(rpc, head)));
    return results;
  }

  private void contracts(RpcEndpoints rpc, Deployment at, List<CheckResult> results) {
    List<CheckResult> checks = DeploymentCheck.run(rpc, at, allEvents);
    results.addAll(checks);
    if (checks.stream()
        .noneMatch(result -> result.isBad() && result.check().startsWith("code of"))) {
      LivenessCheck.Limits limits =
          new LivenessCheck.Limits(gasMin, payers.stream().map(Address::fromHex).toList());
      results.addAll(LivenessCheck.run(rpc, at, limits));
      AssayContracts contracts = new AssayContracts(rpc, at);
      accounts.forEach(
          account -> results.add(account(rpc, contracts.money(), Address.fromHex(account))));
      results.addAll(WindowCheck.run(contracts, allEvents));
    }
  }

  private static CheckResult account(RpcEndpoints rpc, MoneyCalls money, Address account) {
    var balanceWei = rpc.compareBalance(account.hex());
    MoneyCalls.Stake stake = money.stake(account);
    String has =
        "%s, %s, credit %s, stake %s (locked %s, unbonding %s)"
            .formatted(
                Amounts.eth(balanceWei),
                Amounts.dollars(money.tokenBalance(account)),
                Amounts.dollars(money.credit(account)),
                Amounts.dollars(stake.staked()),
                Amounts.dollars(stake.locked()),
                Amounts.dollars(stake.unbonding()));
    return balanceWei.signum() > 0
        ? new CheckResult.Accepted("account " + account, has)
        : new CheckResult.Noted(
            "account " + account, has + ": it needs ETH for gas to send transactions");
  }

  private int report(List<CheckResult> results) {
    long bad = results.stream().filter(CheckResult::isBad).count();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> all = new LinkedHashMap<>();
      all.put("good", bad == 0);
      all.put("checks", CheckLines.json(results));
      out.println(Json.write(all));
    } else {
      if (verbose) {
        CheckLines.print(out, results);
      } else {
        CheckLines.print(out, results.stream().filter(this::isRequestedAnswer).toList());
        CheckLines.printSummary(out, results);
      }
      out.println(CheckLines.verdict(results));
    }
    return bad == 0 ? 0 : 1;
  }

  /**
   * Whether this is a passed check that is printed even without --verbose: the timelock delay, or a
   * result requested with --model or --account.
   */
  private boolean isRequestedAnswer(CheckResult result) {
    return result instanceof CheckResult.Accepted
        && (result.check().startsWith("account ")
            || result.check().equals("timelock delay")
            || (result.check().startsWith("model ") && model != null));
  }
}
