package network.assay.contracts.cli;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.DurableFile;
import network.assay.contracts.cli.config.FirstModel;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.config.PresetTemplate;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.FundParams;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.contracts.client.check.DeploymentCheck;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.deploy.DeploymentSteps;
import network.assay.contracts.client.deploy.Upgrade;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.DeploymentFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Deploys all contracts and writes their addresses to the deployment file. A second run resumes an
 * interrupted deployment, or only checks a finished one.
 */
@Command(
    name = "deploy",
    sortOptions = false,
    description = "Deploy the contracts and write the deployment file.",
    footer = {
      "",
      "Examples:",
      "  assay deploy --template base-sepolia > network.jsonc",
      "  assay deploy --network network.jsonc --plan",
      "  assay deploy --network network.jsonc --yes",
      "  assay deploy --deployment deployments/11155111.json --verify sourcify,etherscan",
      "  assay deploy --network network.jsonc --upgrade deployments/31337.json --yes"
    })
final class DeployCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--network",
      paramLabel = "FILE",
      description = "Network file with the chain, deployer key, committee and parameters.")
  private @Nullable Path network;

  @Option(
      names = "--plan",
      description = "Show every transaction, address and parameter without sending anything.")
  private boolean planOnly;

  @Option(
      names = "--yes",
      description = "Send the transactions. An interrupted deployment resumes.")
  private boolean yes;

  @Option(
      names = "--describe",
      description =
          "Only rewrite the network description, as after an oracle's move. Needs no key.")
  private boolean describeOnly;

  @Option(
      names = "--upgrade",
      paramLabel = "FILE",
      description =
          "Add this release's new and fixed contracts to a deployment. Each run takes the steps that are due.")
  private @Nullable Path upgraded;

  @Option(
      names = "--template",
      paramLabel = "KIND",
      completionCandidates = PresetTemplate.Names.class,
      description = "Print a commented network file: ${COMPLETION-CANDIDATES}.")
  private @Nullable String template;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description =
          "Deployment file to write. Sources for block explorers go to a folder beside it. "
              + "Default: deployments/CHAINID.json, or CHAINID-upgraded.json there for an upgrade.")
  private @Nullable Path out;

  @Option(
      names = "--state",
      paramLabel = "FOLDER",
      defaultValue = ".assay/deploy",
      description = "Folder for the journal of sent transactions. Default: ${DEFAULT-VALUE}.")
  private Path state = Path.of("");

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Mixin private VerifyOptions verification = new VerifyOptions();

  @Override
  public Integer call() {
    if (verification.isForExistingDeployment()) {
      return verification.runForExisting(yes || planOnly, json);
    }
    verification.requireUsable();
    if (template != null) {
      spec.commandLine().getOut().print(template(template));
      spec.commandLine().getOut().flush();
      return 0;
    }
    Path file = network;
    if (file == null) {
      throw new ParameterException(
          spec.commandLine(),
          "Specify what to deploy with --network FILE. For an example, run assay deploy --template testnet.");
    }
    if (describeOnly) {
      return describe(NetworkFile.read(file));
    }
    if (planOnly == yes) {
      throw new ParameterException(
          spec.commandLine(), "Specify either --plan to preview or --yes to deploy.");
    }
    return run(NetworkFile.read(file));
  }

  private int describe(NetworkFile file) {
    if (planOnly || yes || upgraded != null) {
      throw new ParameterException(
          spec.commandLine(), "Give --describe without --plan, --yes and --upgrade.");
    }
    Path book = out == null ? Path.of("deployments", file.chainId() + ".json") : out;
    Path upgradedBook = book.resolveSibling(file.chainId() + "-upgraded.json");
    if (out == null && Files.exists(upgradedBook)) {
      throw new ParameterException(
          spec.commandLine(), upgradedBook + " exists. Name the address book in use with --out.");
    }
    DescriptionFile written = DescriptionFile.update(file, DeploymentFile.read(book), book);
    if (!written.description().rpc().equals(DescriptionFile.publicRpc(file))) {
      spec.commandLine()
          .getErr()
          .println(
              "The published RPC endpoints stay, because others would change the network's id.");
    }
    spec.commandLine()
        .getOut()
        .println(json ? Json.write(Map.of("network", written.json())) : written.text());
    return 0;
  }

  private String template(String name) {
    return PresetTemplate.named(name)
        .orElseThrow(() ->
            new ParameterException(
                spec.commandLine(),
                "Unknown template '%s'. Use one of %s."
                    .formatted(name, String.join(", ", new PresetTemplate.Names()))));
  }

  private int run(NetworkFile read) {
    TxSigner signer = read.signer().open(System.getenv());
    DeploymentPlan plan = read.plan(signer.address());
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(read.rpc(), read.chainId()))) {
      Optional<Upgrade> upgrade =
          Optional.ofNullable(upgraded)
              .map(old -> new Upgrade(rpc, signer.address(), DeploymentFile.read(old), plan));
      DeploymentSteps steps =
          upgrade.map(Upgrade::steps).orElseGet(() -> DeploymentSteps.of(signer.address(), plan));
      List<String> warnings =
          new ArrayList<>(
              new PlanChecks(rpc, upgrade.map(Upgrade::plan).orElse(plan))
                  .review(read.blockTimeS()));
      PlanPage page = new PlanPage(rpc, signer.address(), steps);
      upgrade.ifPresent(each -> warnings.addAll(each.warnings()));
      FundParams.selfDealing(plan.funds().oracleBps(), plan.funds().emissionBps())
          .filter(_ -> upgrade.isEmpty())
          .ifPresent(problem -> warnings.add(problem + " Lower funds.emissionBps."));
      Optional<RpcNeeds> needs = planOnly ? Optional.of(RpcNeeds.measure(rpc)) : Optional.empty();
      needs.flatMap(RpcNeeds::warning).ifPresent(warnings::add);
      warnings.forEach(warning -> progress("Warning: " + warning));
      if (planOnly) {
        read.models()
            .filter(names -> !names.isEmpty() && upgrade.isEmpty())
            .ifPresent(names -> progress("Two more transactions list each of " + names + "."));
        List<Upgrade.Proposal> proposals = upgrade.map(Upgrade::proposals).orElse(List.of());
        page.print(spec.commandLine().getOut(), json, proposals, warnings, needs.orElseThrow());
        return 0;
      }
      return upgrade.isPresent()
          ? advance(read, rpc, signer, upgrade.get())
          : carryOut(read, rpc, signer, plan, steps);
    }
  }

  private int carryOut(
      NetworkFile file,
      RpcEndpoints rpc,
      TxSigner signer,
      DeploymentPlan plan,
      DeploymentSteps steps) {
    Path book = out == null ? Path.of("deployments", rpc.chainId() + ".json") : out;
    Optional<Deployment> known =
        Files.exists(book) ? Optional.of(DeploymentFile.read(book)) : Optional.empty();
    known.ifPresent(found -> requireSamePlan(found, steps, book));
    List<FirstModel> models =
        file.models().orElse(List.of()).stream().map(FirstModel::prepare).toList();
    Deployment deployment = known.orElseGet(() -> deploy(rpc, signer, plan, book));
    List<CheckResult> listed =
        models.stream()
            .map(model -> withDeployer(rpc, signer, deployer -> model.list(deployer, deployment)))
            .toList();
    Map<String, Path> sources = sources(deployment, book, rpc.chainId() + "-sources");
    return report(
        file,
        rpc,
        deployment,
        book,
        known.isPresent() ? "Already deployed" : "Deployed",
        sources,
        listed);
  }

  /** Runs the upgrade steps that are currently possible, and prints the pending proposals. */
  private int advance(NetworkFile file, RpcEndpoints rpc, TxSigner signer, Upgrade upgrade) {
    Path book = out == null ? Path.of("deployments", rpc.chainId() + "-upgraded.json") : out;
    if (Files.exists(book) && !upgrade.hasWritten(DeploymentFile.read(book))) {
      throw new ConfigProblem(
          "The address book " + book + " belongs to other contracts. Name a new file with --out.");
    }
    if (Files.exists(book)) {
      progress("This upgrade is already complete. There is nothing to send.");
    }
    Optional<Deployment> done = withDeployer(rpc, signer, upgrade::advance);
    PrintWriter text = spec.commandLine().getOut();
    if (done.isPresent()) {
      DurableFile.write(book, done.get().toJson());
      Deployment created = upgrade.createdPart(done.get());
      Map<String, Path> sources = sources(created, book, rpc.chainId() + "-upgraded-sources");
      return report(file, rpc, done.get(), book, "Upgraded", sources, List.of());
    }
    if (json) {
      text.println(Json.write(Map.of("status", "waiting", "proposals", upgrade.proposals())));
    } else {
      UpgradePage.print(text, upgrade.proposals());
    }
    return 0;
  }

  private static void requireSamePlan(Deployment found, DeploymentSteps steps, Path book) {
    Deployment planned = steps.book(found.chainId(), found.deployBlock(), found.contracts());
    if (!planned.equals(found)) {
      throw new ConfigProblem(
          ("The address book %s belongs to another plan, key or build: its market is %s, "
                  + "but this plan's is %s. Choose another file with --out.")
              .formatted(book, found.market(), planned.market()));
    }
  }

  private Deployment deploy(RpcEndpoints rpc, TxSigner signer, DeploymentPlan plan, Path book) {
    Deployment deployment = withDeployer(rpc, signer, deployer -> deployer.deploy(plan));
    DurableFile.write(book, deployment.toJson());
    return deployment;
  }

  private <T> T withDeployer(RpcEndpoints rpc, TxSigner signer, Function<Deployer, T> action) {
    BigInteger balance =
        rpc.read("the deployer's balance", node -> node.balance(signer.address().hex()));
    if (balance.signum() == 0) {
      throw new ConfigProblem(
          "The deployer %s has no funds for gas on chain %s. Fund it first."
              .formatted(signer.address(), rpc.chainId()));
    }
    String name = rpc.chainId() + "-" + signer.address().hex();
    try (SqliteStore store = SqliteStore.open(state.resolve(name + ".db"));
        TransactionSender sender =
            new TransactionSender(
                rpc, signer, store, SenderConfig.standard(), AssayErrors.reasons())) {
      sender.start();
      return action.apply(new Deployer(rpc, sender, this::progress));
    }
  }

  /** Prints to standard error, so that the output of --json remains a single JSON object. */
  private void progress(String line) {
    spec.commandLine().getErr().println("  " + line);
  }

  private static Map<String, Path> sources(Deployment deployment, Path book, String name) {
    Path folder = book.toAbsolutePath().resolveSibling(name);
    return VerificationInputs.ofCheckout()
        .map(inputs -> inputs.write(deployment, folder))
        .orElse(Map.of());
  }

  private int report(
      NetworkFile file,
      RpcEndpoints rpc,
      Deployment deployment,
      Path book,
      String status,
      Map<String, Path> sources,
      List<CheckResult> models) {
    DescriptionFile published = DescriptionFile.write(file, deployment, book);
    List<CheckResult> contracts = DeploymentCheck.run(rpc, deployment);
    // After an upgrade, sources lists only the new contracts, so only those are verified.
    List<CheckResult> requested =
        new ArrayList<>(
            verification.run(
                deployment, sources.keySet(), () -> Deployer.creations(rpc, deployment)));
    requested.addAll(models);
    List<CheckResult> checks = Stream.concat(contracts.stream(), requested.stream()).toList();
    boolean bad = checks.stream().anyMatch(CheckResult::isBad);
    PrintWriter text = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> all = new LinkedHashMap<>();
      all.put("status", status.toLowerCase(Locale.ROOT));
      all.put("file", book.toString());
      all.put("deployment", Json.mapper().readTree(deployment.toJson()));
      all.put("verificationInputs", sources.values().stream().map(Path::toString).toList());
      all.put("network", published.json());
      all.put("good", !bad);
      all.put("checks", CheckLines.json(checks));
      text.println(Json.write(all));
    } else {
      text.println(status + " on chain " + deployment.chainId() + "; address book: " + book);
      if (sources.isEmpty()) {
        text.println(
            "No sources for block explorers: this is not a checkout with compiled contracts.");
      } else {
        text.println(sources.size() + " standard JSON inputs for Sourcify and Etherscan beside it");
      }
      CheckLines.print(text, requested);
      CheckLines.printSummary(text, contracts);
      text.println(published.text());
    }
    return bad ? 1 : 0;
  }
}
