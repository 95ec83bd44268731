package network.assay.testchain.bench.economics;

import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntToLongFunction;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.devnet.HardhatChain;
import network.assay.testchain.devnet.TestChain;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code assay bench economics}. */
@Command(
    name = "economics",
    showDefaultValues = true,
    description = "Measure the gas of inference, and derive each role's daily income and cost.")
public final class EconomicsBenchCommand extends BenchmarkCommand {
  private static final int GOAL_GPUS = 100;
  private static final int GOAL_DOLLARS = 4_000;

  /** An hourly window has 60 turns of an agent, which make two runs. */
  private static final int TURNS_PER_RUN = 30;

  @Mixin private Prices prices = new Prices();

  @Option(
      names = "--oracles",
      split = ",",
      paramLabel = "N",
      defaultValue = "4,13",
      description = "Committee sizes. The goals apply to the first.")
  private List<Integer> sizes = List.of();

  @Mixin private AuditHardware hardware = new AuditHardware();

  @Option(
      names = "--models",
      split = ",",
      paramLabel = "SIZE",
      defaultValue = "30:3:48:2:0.1:2048:4096,120:12:46:2:0.3:4096:12288,700:40:78:1:1:6144:16384",
      description =
          "Assumed checkpoints, each as billions of parameters:billions active:layers:bytes a parameter:dollars a million tokens:hidden size[:width of all query heads].")
  private List<String> models = List.of();

  private final PartResults results = new PartResults();
  private final Map<String, String> notes = new LinkedHashMap<>();

  /** Dollars a day, by the committee's size. No oracle runs a sealed model, so it fits them all. */
  private final Map<Integer, Long> sealedBreakEven = new LinkedHashMap<>();

  @Override
  protected BenchReport measure(Path folder) {
    if (!prices.isValid()
        || sizes.stream().anyMatch(n -> n < 4 || n > Committee.SIZE_MAX || n % 3 != 1)) {
      throw usage(
          "Use no negative price, a revenue above 0, 1 to 128 sessions, at least 2 windows, and committees of 3f+1 from 4 to 31.");
    }
    List<LargeModel> checkpoints = checkpoints();
    DevnetLogging.to(folder.resolve("assay.log"));
    Optional<String> noHardhat = TestChain.Kind.HARDHAT.unavailable();
    noHardhat.ifPresent(reason -> notes.put("amsterdam", "not measured: " + reason));
    for (int oracles : new LinkedHashSet<>(sizes)) {
      DailyAccounts osaka = add("osaka", TestChain::startUnsaved, folder, oracles);
      sealedBreakEven.put(oracles, Math.round(osaka.sealedBreakEven()));
      if (results.goals().isEmpty()) {
        addGoals(osaka);
      }
      if (noHardhat.isEmpty()) {
        var _ = add("amsterdam", HardhatChain::startInstant, folder, oracles);
      }
    }
    checkpoints.forEach(this::addCoverage);
    notes.put(
        "method",
        "Gas is measured. All other figures are derived from it and the options. A break-even of 0 means never.");
    return new BenchReport(
        "economics",
        BenchReport.machine(Map.of()),
        Map.of("java", Runtime.version().toString()),
        results.figures(),
        notes,
        results.goals());
  }

  private DailyAccounts add(
      String rules, BiFunction<Path, Address, TestChain> start, Path folder, int oracles) {
    String prefix = rules + "_n" + oracles + "_";
    progress().say("Measuring " + rules + " rules with " + oracles + " oracles.");
    var day =
        new DailyAccounts(
            prices,
            InferenceGas.measure(start, folder.resolve(prefix), oracles, prices.sessions),
            oracles);
    day.gas().forEach((name, gas) -> results.figure(prefix + name + "_gas", gas));
    results.figure(prefix + "gas_of_revenue_ppm", Math.round(1e6 * day.gasShare(GOAL_GPUS)));
    for (DailyAccounts.Role role : DailyAccounts.Role.values()) {
      String name = prefix + role.name().toLowerCase(Locale.ROOT);
      for (int gpus : List.of(1, GOAL_GPUS, 1_000)) {
        results.figure(name + "_" + gpus + "_gpus_income_cents", cents(day.income(role, gpus)));
        results.figure(name + "_" + gpus + "_gpus_cost_cents", cents(day.cost(role, gpus)));
      }
      results.figure(name + "_break_even_gpus", day.breakEven(role));
    }
    results.figure(prefix + "sealed_break_even_dollars", Math.round(day.sealedBreakEven()));
    DailyAccounts conversations = day.withConversations();
    for (int gpus : List.of(GOAL_GPUS, 1_000)) {
      results.figure(
          prefix + "conversations_oracles_" + gpus + "_gpus_cost_cents",
          cents(conversations.cost(DailyAccounts.Role.ORACLES, gpus)));
    }
    results.figure(
        prefix + "conversations_oracles_break_even_gpus",
        conversations.breakEven(DailyAccounts.Role.ORACLES));
    return day;
  }

  private List<LargeModel> checkpoints() {
    if (!hardware.isValid()) {
      throw usage("Use hardware figures above 0, and a share of memory of at most 1.");
    }
    try {
      return models.stream().map(LargeModel::parse).toList();
    } catch (IllegalArgumentException e) {
      throw usage("--models is invalid. " + e.getMessage());
    }
  }

  private void addCoverage(LargeModel model) {
    String prefix = "model_" + model.billions() + "b_";
    results.figure(
        prefix + "reference_memory_mb", Math.round(ReferenceMemory.neededBytes(model) / 1e6));
    Map<String, AuditedText> workloads = new LinkedHashMap<>();
    workloads.put(prefix, new AuditedText(hardware.auditTokens, model.price()));
    workloads.put(prefix + "team_", AuditedText.ofCodingAgent(TURNS_PER_RUN));
    int surcharge = surchargeOf(model, workloads.values());
    results.figure(prefix + "surcharge_percent", surcharge);
    workloads.forEach((name, text) -> {
      addMachines(name, model, text);
      addRerun(name, model, text, surcharge);
      addSealed(name + "sealed_", text);
    });
  }

  /** A manifest has one surcharge, so it must cover the dearest workload on a reference server. */
  private int surchargeOf(LargeModel model, Collection<AuditedText> workloads) {
    return workloads.stream()
        .flatMap(text -> onReference(model, text, sizes.getFirst(), 0).stream())
        .mapToInt(coverage -> Math.min(coverage.suggestedSurcharge(), Surcharge.PERCENT_MAX))
        .max()
        .orElse(0);
  }

  private Optional<ModelCoverage> onReference(
      LargeModel model, AuditedText text, int oracles, int surcharge) {
    return hardware
        .fromDisk(model, text, prices.gpuCost)
        .map(machine -> new ModelCoverage(text, machine, oracles, prices.oracleCost, surcharge));
  }

  /** The model as it would be listed: with its surcharge, and audited on reference servers. */
  private void addRerun(String prefix, LargeModel model, AuditedText text, int surcharge) {
    IntToLongFunction breakEven =
        oracles ->
            onReference(model, text, oracles, surcharge)
                .map(coverage -> Math.round(coverage.breakEven().orElse(0)))
                .orElse(0L);
    results.figure(
        prefix + "rerun_request_microdollars",
        Math.round(1e4 * text.requestDollars() * (100 + surcharge)));
    for (int oracles : sizes) {
      results.figure(
          prefix + "rerun_n" + oracles + "_break_even_dollars", breakEven.applyAsLong(oracles));
    }
    long dollars = breakEven.applyAsLong(sizes.getFirst());
    results.goal(
        new BenchReport.Goal(
            prefix + "break_even",
            dollars,
            GOAL_DOLLARS,
            "dollars a day, or 0 for never",
            dollars > 0 && dollars <= GOAL_DOLLARS));
  }

  private void addSealed(String prefix, AuditedText text) {
    results.figure(prefix + "request_microdollars", Math.round(1e6 * text.requestDollars()));
    sealedBreakEven.forEach((oracles, dollars) ->
        results.figure(prefix + "n" + oracles + "_break_even_dollars", dollars));
  }

  private void addMachines(String prefix, LargeModel model, AuditedText text) {
    hardware
        .memory(model, text)
        .filter(memory -> !memory.keepsLayers())
        .ifPresent(memory ->
            results.figure(
                prefix + "disk_tokens_per_read", Math.round(hardware.tokensPerRead(memory, text))));
    Optional<AuditHardware.Machine> reference = hardware.fromDisk(model, text, prices.gpuCost);
    reference.ifPresentOrElse(
        machine -> addCoverage(prefix + "disk_", text, machine),
        () -> notes.put(prefix + "disk", "not possible: one layer and the text fit neither GPU"));
    addCoverage(prefix + "vllm_", text, hardware.inMemory(model, text));
  }

  private void addCoverage(String prefix, AuditedText text, AuditHardware.Machine machine) {
    results.figure(prefix + "gpus", machine.gpus());
    results.figure(prefix + "machine_cost_cents", cents(machine.cost()));
    results.figure(prefix + "tokens_per_s", Math.round(machine.tokensPerS()));
    for (int oracles : sizes) {
      var coverage = new ModelCoverage(text, machine, oracles, prices.oracleCost);
      results.figure(prefix + "price_min_microdollars", Math.round(1e6 * coverage.priceMin()));
      results.figure(
          prefix + "price_min_percent", Math.round(100 * coverage.priceMin() / text.price()));
      results.figure(prefix + "fee_min_bps", Math.round(1e4 * coverage.feeMin()));
      results.figure(
          prefix + "n" + oracles + "_break_even_dollars",
          Math.round(coverage.breakEven().orElse(0)));
      results.figure(prefix + "n" + oracles + "_busy_at_dollars", Math.round(coverage.salesMax()));
    }
  }

  private void addGoals(DailyAccounts day) {
    results.goal(
        BenchReport.Goal.atMost(
            "gas as a share of revenue", Math.round(1e6 * day.gasShare(GOAL_GPUS)), 20_000, "ppm"));
    for (DailyAccounts.Role role : DailyAccounts.Role.values()) {
      results.goal(
          BenchReport.Goal.atLeast(
              "income of the "
                  + role.name().toLowerCase(Locale.ROOT)
                  + " at 100 GPUs covers the cost",
              cents(day.income(role, GOAL_GPUS)),
              cents(day.cost(role, GOAL_GPUS)),
              "cents a day"));
    }
  }

  private static long cents(double dollars) {
    return Math.round(100 * dollars);
  }
}
