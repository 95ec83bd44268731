package network.assay.coordinator.app.agents;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobState;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.placement.AcceptRequests;
import network.assay.coordinator.app.placement.Placer;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.StateCodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What consumers are told of the device that works for them. */
@Tag("integration")
class PresenceTest {
  private static final Address DEVICE = TestParties.key(1).address();

  private final FakeChain chain = new FakeChain();
  private final Database database = TestDatabase.empty();

  /** As a coordinator starts: it knows nothing of who was connected before. */
  private Presence fresh(ChangeNotifier notifier) {
    OfferService offerService = new OfferService(database, chain, () -> 7L);
    Placer placer = new Placer(database, chain, offerService, () -> 7L, Agents.NONE);
    AcceptRequests asked = new AcceptRequests(Agents.NONE, database, placer, Duration.ofSeconds(2));
    return new Presence(database, offerService, asked, notifier, () -> 7L);
  }

  private List<String> told(long jobId) {
    return database.transaction(tx -> Notes.of(tx, jobId)).stream()
        .map(Note::phase)
        .filter(phase -> phase.equals("AWAY") || phase.equals("BACK"))
        .toList();
  }

  @Test
  void aDeviceThatComesBackToAnotherLifeOfTheCoordinatorIsBackAllTheSame() {
    chain.balances.put(TestParties.CONSUMER.address(), BigInteger.valueOf(1_000));
    OfferService offerService = new OfferService(database, chain, () -> 7L);
    TestParties.offers(chain, offerService, 1, 10);
    long job =
        new OrderIntake(database, chain, offerService, () -> 7L, () -> {})
            .submit(TestParties.submission(chain, TestParties.order(chain, 20, 5)))
            .jobId();
    database.transaction(tx ->
        tx.sql("UPDATE attempts SET chain_state=?", StateCodes.of(JobState.RUNNING)).update());
    try (ChangeNotifier notifier = new ChangeNotifier(database)) {
      notifier.start();
      fresh(notifier).here(DEVICE);
      assertThat(told(job)).as("it was never away").isEmpty();
      fresh(notifier).gone(DEVICE);
      fresh(notifier).gone(DEVICE);
      assertThat(told(job)).containsExactly("AWAY");
      fresh(notifier).here(DEVICE);
      fresh(notifier).here(DEVICE);
      assertThat(told(job)).containsExactly("AWAY", "BACK");
    }
  }
}
