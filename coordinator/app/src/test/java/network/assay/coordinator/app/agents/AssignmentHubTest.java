package network.assay.coordinator.app.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.wire.Assignment;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.StateCodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class AssignmentHubTest {
  private static final Address DEVICE = TestParties.key(1).address();
  private static final int JOBS = 300;

  private final Database database = TestDatabase.empty();

  /** Records the ids of the jobs that the agent is sent. */
  private static final class Agent extends ServerCallStreamObserver<Assignment> {
    final List<Long> received = new ArrayList<>();
    boolean ended;

    @Override
    public void onNext(Assignment assignment) {
      received.add(assignment.getJobId());
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setCompression(String name) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}

    @Override
    public void onError(Throwable error) {
      ended = true;
    }

    @Override
    public void onCompleted() {}
  }

  private void sql(String statement) {
    database.jdbc().sql(statement).update();
  }

  /** Makes the jobs 1 to JOBS, as attempts of one order. */
  private void runningJobs() {
    FakeChain chain = new FakeChain();
    chain.balances.put(TestParties.CONSUMER.address(), BigInteger.valueOf(1_000));
    OfferService offers = new OfferService(database, chain, () -> 7L);
    TestParties.offers(chain, offers, 1, 10);
    var _ =
        new OrderIntake(database, chain, offers, () -> 7L, () -> {})
            .submit(TestParties.submission(chain, TestParties.order(chain, 20, 5)));
    sql(
        """
        INSERT INTO attempts(job_id, order_hash, attempt, offer_hash, device, chain_state)
        SELECT n, order_hash, n + 1, offer_hash, device, %d FROM attempts, generate_series(1, %d) n
        """
            .formatted(StateCodes.of(JobState.RUNNING), JOBS));
  }

  @Test
  void aStreamForgetsFinishedJobsAndSendsOpenOnesOnce() {
    runningJobs();
    Agent agent = new Agent();
    try (AssignmentHub hub = new AssignmentHub(database)) {
      hub.watch(DEVICE, agent);
      assertThat(agent.received).hasSize(JOBS);
      agent.received.clear();

      sql("UPDATE attempts SET settled = true WHERE job_id > 1");
      hub.sweep();
      // Only a job that the stream has forgotten can be sent a second time.
      sql("UPDATE attempts SET settled = false WHERE job_id = 2");
      hub.sweep();

      assertThat(agent.received).containsExactly(2L);
    }
  }

  @Test
  void anAgentThatConnectsWhileTheDatabaseFailsGetsItsJobsLater() {
    runningJobs();
    Agent agent = new Agent();
    try (AssignmentHub hub = new AssignmentHub(database)) {
      sql("ALTER TABLE attempts RENAME TO unavailable");
      try {
        hub.watch(DEVICE, agent);
      } finally {
        sql("ALTER TABLE unavailable RENAME TO attempts");
      }
      assertThat(agent.received).isEmpty();

      hub.sweep();

      assertThat(agent.ended).isFalse();
      assertThat(agent.received).hasSize(JOBS);
    }
  }

  @Test
  void aStreamThatIsReplacedDuringDeliveryIsNotWrittenTo() {
    runningJobs();
    Agent first = new Agent();
    Agent second = new Agent();
    try (AssignmentHub hub = new AssignmentHub(database)) {
      hub.onPresence(
          device -> {
            if (!first.ended) {
              hub.watch(device, second);
            }
          },
          _ -> {});

      hub.watch(DEVICE, first);

      assertThat(first.ended).isTrue();
      assertThat(first.received).isEmpty();
      assertThat(second.received).hasSize(JOBS);
    }
  }
}
