package network.assay.contracts.cli;

import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.DeploymentStep;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.contracts.client.deploy.DeploymentGas;
import network.assay.contracts.client.deploy.DeploymentGas.Figure;
import network.assay.contracts.client.deploy.DeploymentSteps;
import network.assay.contracts.client.deploy.Upgrade;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.GasLimits;
import network.assay.contracts.client.send.Tips;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;

/** Every transaction of a deployment, with its address, gas, parameters and their units. */
final class PlanPage {
  private static final String BASE_UNITS = "token base units";
  private static final Figure NO_GAS = new Figure(0, 0, false);

  private final RpcEndpoints rpc;
  private final Address deployer;
  private final DeploymentSteps steps;
  private final DeploymentGas gas;
  private final List<Transaction> transactions;

  /**
   * One transaction.
   *
   * @param done whether the contract is there, so that nothing will be sent
   * @param madeBy the contract whose transaction makes this one, too
   * @param gasEstimated false if {@code gas} is an upper bound from the chain's prices
   */
  private record Transaction(
      String contract,
      Optional<String> madeBy,
      Address address,
      boolean done,
      long gas,
      boolean gasEstimated,
      long gasLimit,
      int initCodeBytes,
      Optional<Bytes32> salt,
      Optional<Bytes32> initCodeHash,
      List<DeploymentStep.Argument> arguments) {}

  private record Plan(
      long chainId,
      String gasRules,
      long transactionGasMax,
      Address deployer,
      BigInteger balanceWei,
      long gasOfWhatIsMissing,
      long gasLimitOfWhatIsMissing,
      BigInteger costWei,
      Bytes32 fingerprint,
      List<Transaction> transactions,
      List<Upgrade.Proposal> proposals,
      List<String> warnings,
      Map<String, Long> rpcCallsPerDay) {}

  /**
   * Prices what is missing of the steps.
   *
   * @throws ConfigProblem if the chain's limits do not allow a transaction
   */
  PlanPage(RpcEndpoints rpc, Address deployer, DeploymentSteps steps) {
    this.rpc = rpc;
    this.deployer = deployer;
    this.steps = steps;
    this.gas = new DeploymentGas(rpc, deployer);
    refuse(gas.sizeProblem());
    this.transactions = transactions();
    transactions.forEach(this::requireFits);
  }

  private static void refuse(Optional<String> problem) {
    if (problem.isPresent()) {
      throw new ConfigProblem(problem.get());
    }
  }

  private void requireFits(Transaction transaction) {
    long max = gas.limits().transactionGas();
    if (transaction.gas() > max) {
      throw new ConfigProblem(
          String.format(
              Locale.ROOT,
              "%s needs up to %,d gas, but a transaction on chain %d can have %,d. Use a chain with a"
                  + " higher block gas limit.",
              transaction.contract(),
              transaction.gas(),
              rpc.chainId(),
              max));
    }
  }

  /**
   * @param proposals the governance proposals of an upgrade; none for a new deployment
   */
  void print(
      PrintWriter out,
      boolean json,
      List<Upgrade.Proposal> proposals,
      List<String> warnings,
      RpcNeeds needs) {
    long total = transactions.stream().mapToLong(Transaction::gas).sum();
    BigInteger price = rpc.read("the base fee", RpcNode::head).baseFeePerGas().add(Tips.of(rpc));
    GasLimits limits = gas.limits();
    Plan plan =
        new Plan(
            rpc.chainId(),
            limits.rules().name().toLowerCase(Locale.ROOT),
            limits.transactionGas(),
            deployer,
            rpc.read("the deployer's balance", node -> node.balance(deployer.hex())),
            total,
            transactions.stream().mapToLong(Transaction::gasLimit).sum(),
            price.multiply(BigInteger.valueOf(total)),
            steps.fingerprint(),
            transactions,
            proposals,
            warnings,
            callsPerDay(needs));
    if (json) {
      out.println(Json.write(plan));
    } else {
      text(out, plan, needs);
    }
  }

  private static Map<String, Long> callsPerDay(RpcNeeds needs) {
    Map<String, Long> calls = new TreeMap<>();
    for (RpcNeeds.Role role : RpcNeeds.Role.values()) {
      calls.put(role.label(), needs.callsPerDay(role));
    }
    return calls;
  }

  private List<Transaction> transactions() {
    List<Transaction> all = new ArrayList<>();
    Address proxy = DeploymentSteps.DETERMINISTIC_PROXY;
    if (!hasCode(proxy) && !hasCode(DeploymentSteps.factory())) {
      refuse(gas.proxyProblem());
      all.add(shared("deterministic deployment proxy", proxy, gas::ofProxy, 69));
    }
    int bytes = DeploymentSteps.factoryCalldata().length() / 2 - 33;
    all.add(shared("ContractFactory", DeploymentSteps.factory(), gas::ofFactory, bytes));
    steps.list().forEach(step -> all.add(own(step)));
    return all;
  }

  private Transaction own(DeploymentStep step) {
    boolean done = hasCode(step.address());
    Figure figure = done || step.maker().isPresent() ? NO_GAS : gas.of(step, steps);
    return new Transaction(
        step.name(),
        step.maker(),
        step.address(),
        done,
        figure.gas(),
        figure.estimated(),
        figure.gasLimit(),
        step.initCodeBytes(),
        step.maker().isEmpty() ? Optional.of(step.salt()) : Optional.empty(),
        Optional.of(step.initCodeHash()),
        step.arguments());
  }

  /** A contract that all deployments on a chain share. */
  private Transaction shared(String contract, Address address, Supplier<Figure> cost, int bytes) {
    boolean done = hasCode(address);
    Figure figure = done ? NO_GAS : cost.get();
    return new Transaction(
        contract,
        Optional.empty(),
        address,
        done,
        figure.gas(),
        figure.estimated(),
        figure.gasLimit(),
        bytes,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  private boolean hasCode(Address place) {
    return rpc.read("code at " + place, node -> node.code(place.hex())).length() > 2;
  }

  private static void text(PrintWriter out, Plan plan, RpcNeeds needs) {
    out.printf(
        Locale.ROOT,
        "Chain %d (at most %,d gas a transaction), from %s with %s ETH%n",
        plan.chainId(),
        plan.transactionGasMax(),
        plan.deployer(),
        ether(plan.balanceWei()));
    int number = 0;
    for (Transaction each : plan.transactions()) {
      out.printf("%2d  %-24s %s  %s%n", ++number, each.contract(), each.address(), status(each));
      for (DeploymentStep.Argument argument : each.arguments()) {
        out.println(
            ("      " + argument.name() + " = " + argument.value() + "   " + unit(argument))
                .stripTrailing());
      }
    }
    UpgradePage.print(out, plan.proposals());
    for (RpcNeeds.Role role : RpcNeeds.Role.values()) {
      out.println(needs.summary(role));
    }
    needs.warning().ifPresent(warning -> out.println("Warning: " + warning));
    out.printf(
        Locale.ROOT,
        "What is missing needs about %,d gas, or %s ETH at the current fee%s; nothing was sent. --yes does it%n",
        plan.gasOfWhatIsMissing(),
        ether(plan.costWei()),
        plan.costWei().compareTo(plan.balanceWei()) > 0
            ? ", which is more than the deployer has"
            : "");
  }

  /** The network file has amounts in base units, so the plan shows both. */
  private static String unit(DeploymentStep.Argument argument) {
    return argument.unit().startsWith(BASE_UNITS)
        ? Amounts.dollars(new BigInteger(argument.value()))
            + argument.unit().substring(BASE_UNITS.length())
        : argument.unit();
  }

  private static String status(Transaction each) {
    if (each.done()) {
      return "already deployed, nothing to send";
    }
    String bound = each.gasEstimated() ? "about" : "at most";
    return each.madeBy()
        .map(maker -> "made by " + maker + "'s transaction")
        .orElse(String.format(Locale.ROOT, "one transaction, %s %,d gas", bound, each.gas()));
  }

  private static String ether(BigInteger wei) {
    return new BigDecimal(wei, 18).round(new MathContext(4)).stripTrailingZeros().toPlainString();
  }
}
