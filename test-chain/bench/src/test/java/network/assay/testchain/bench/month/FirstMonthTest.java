package network.assay.testchain.bench.month;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.fixtures.TestScale;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sells chats and jobs for 30 days of moved clocks, through the ordinary mishaps of every role.
 * {@code -Dassay.seed} sets the order of the events.
 */
@Tag("deep")
class FirstMonthTest {
  private static final long SEED = Long.getLong("assay.seed", System.nanoTime());

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  @Timeout(10_800)
  void theNetworkRecoversByItselfAndAlertsItsOperators() throws IOException {
    progress.say("The first month with -Dassay.seed=" + SEED + ".");
    try (Testnet network = new Testnet(folder, 1, 1, progress)) {
      Machines machines = new Machines(folder, network.team().chain());
      try (Operators operators = new Operators(network, machines);
          AutoCloseableSoftAssertions softly = new AutoCloseableSoftAssertions()) {
        operators.start(progress);
        run(network, machines, operators, softly);
      }
    }
  }

  private void run(Testnet network, Machines machines, Operators operators, SoftAssertions softly)
      throws IOException {
    Buyers buyers = new Buyers(network, machines);
    Payments payments =
        new Payments(network.team().contracts(), operators.affected(Role.AGENT).gasAccount);
    Month month = new Month(operators, machines, buyers, payments, progress);
    int days = Math.min(Event.DAYS, TestScale.scaled(Event.DAYS, 3));
    for (List<Event> events : Event.calendar(new Random(SEED)).subList(0, days - 1)) {
      month.live(events);
    }
    month.live(List.of());
    softly.assertThat(month.faults).isEmpty();
    Tools.Result alerts = month.alerts.evaluate(folder);
    progress.say(alerts.output());
    softly.assertThat(alerts.succeeded()).as(alerts.output()).isTrue();

    double expired = operators.affected(Role.AGENT).metric("inference_expired_dollars_total");
    Departure departure = new Departure(network, operators, machines, buyers);
    departure.leave();
    departure.checkFunds(Math.round(expired * 1e6), softly, progress);
    softly.assertThat(payments.penalties()).as("penalties").isEmpty();
  }
}
