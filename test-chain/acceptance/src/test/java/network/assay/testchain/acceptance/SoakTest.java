package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.testchain.acceptance.SoakFaults.Fault;
import network.assay.testchain.devnet.ChainStory.JobLine;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sells jobs for 30 minutes through killed processes, full disks, RPC faults and reorganisations.
 * Every provider must sell again after each fault. At the end the chain's logs must account for all
 * funds, and the processes that ran since the first third must not have grown.
 *
 * <p>{@code -Dassay.soakMinutes} sets the duration, and {@code -Dassay.seed} the order of faults.
 * Every fault occurs at least once, however short the duration.
 */
@Tag("deep")
@NeedsAnvil("It reorganises the chain.")
class SoakTest {
  private static final Duration DURATION =
      Duration.ofMinutes(Long.getLong("assay.soakMinutes", scaled(30, 3)));
  private static final long SEED = Long.getLong("assay.seed", System.nanoTime());
  private static final BigInteger PRICE = BigInteger.valueOf(50_000);

  /** Twice the time for which a provider may be offline after its job was sampled. */
  private static final long LIABILITY_WINDOW_S = 900;

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
  private final Random random = new Random(SEED);
  private final Deque<Fault> schedule = new ArrayDeque<>();
  private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  @Timeout(7_200)
  void fundsAreConservedAndNothingLeaks() throws IOException {
    progress.say("Soak test with -Dassay.seed=" + SEED + " in " + folder);
    try (Devnet devnet = prepare();
        SoakNetwork network = new SoakNetwork(devnet, progress)) {
      network.start();
      MoneyAudit audit = new MoneyAudit(devnet);
      Map<String, ProcessUsage> baseline = soak(devnet, network);

      List<JobLine> jobs = audit.verify();
      long paid = jobs.stream().filter(job -> job.paid.signum() > 0).count();
      progress.say(paid + " of " + jobs.size() + " jobs were paid. Faults: " + injected);
      Map<String, ProcessUsage> end = measure(network, "end");
      SoftAssertions.assertSoftly(softly ->
          end.forEach((name, usage) -> usage.assertFlatSince(baseline.get(name), name, softly)));
      assertThat(paid).as("paid jobs").isGreaterThan(jobs.size() / 2);
      allStakeIsReleased(devnet);
    }
  }

  private Devnet prepare() {
    return Devnet.prepare(
        TestChain.Kind.ANVIL,
        folder,
        List.of(
            ProviderSetup.honest("stable", "cpu/a", PRICE, 16),
            ProviderSetup.honest("unstable", "cpu/b", PRICE, 16)),
        progress,
        MarketParams.development().liableFor(LIABILITY_WINDOW_S),
        CourtParams.development());
  }

  /** Returns the usage after the first third. The coordinator is killed only before that. */
  private Map<String, ProcessUsage> soak(Devnet devnet, SoakNetwork network) throws IOException {
    SoakFaults faults = new SoakFaults(devnet, network, random);
    try (OrderStream orders = new OrderStream(devnet)) {
      orders.awaitNewSales(network::restartExited);
      long startNs = System.nanoTime();
      survive(Fault.KILLED_COORDINATOR, faults, network, orders);
      while (System.nanoTime() - startNs < DURATION.toNanos() / 3) {
        survive(nextFault(), faults, network, orders);
      }
      Map<String, ProcessUsage> baseline = measure(network, "baseline");
      while (System.nanoTime() - startNs < DURATION.toNanos()
          || injected.size() < Fault.values().length) {
        survive(nextFault(), faults, network, orders);
      }
      orders.finish();
      return baseline;
    }
  }

  /** Each round has every fault once and three reorganisations, in random order. */
  private Fault nextFault() {
    if (schedule.isEmpty()) {
      List<Fault> round = new ArrayList<>(List.of(Fault.values()));
      round.remove(Fault.KILLED_COORDINATOR);
      round.addAll(Collections.nCopies(2, Fault.REORGANISATION));
      Collections.shuffle(round, random);
      schedule.addAll(round);
    }
    return schedule.pop();
  }

  private void survive(Fault fault, SoakFaults faults, SoakNetwork network, OrderStream orders)
      throws IOException {
    progress.say("Injecting " + fault + ".");
    faults.inject(fault);
    injected.merge(fault, 1, Integer::sum);
    orders.awaitNewSales(network::restartExited);
  }

  private Map<String, ProcessUsage> measure(SoakNetwork network, String when) throws IOException {
    Map<String, ProcessUsage> usage = new LinkedHashMap<>();
    for (String name : network.names()) {
      if (!List.of(SoakNetwork.UNSTABLE_ORACLE, SoakNetwork.UNSTABLE_AGENT).contains(name)) {
        Path histogram = folder.resolve(name).resolve("heap-" + when + ".txt");
        usage.put(name, ProcessUsage.of(network.role(name).pid(), histogram));
        progress.say("Usage of " + name + " at the " + when + ": " + usage.get(name));
      }
    }
    return usage;
  }

  private static void allStakeIsReleased(Devnet devnet) {
    StoryChain.passTime(devnet, LIABILITY_WINDOW_S);
    for (ProviderSetup provider : devnet.providers()) {
      var address = devnet.providerAddress(provider.name());
      Steps.polling("the release of the stake of provider " + provider.name())
          .untilAsserted(
              () -> assertThat(devnet.contracts().money().stake(address).locked()).isZero());
    }
  }
}
