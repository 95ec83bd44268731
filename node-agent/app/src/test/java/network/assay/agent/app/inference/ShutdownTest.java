package network.assay.agent.app.inference;

import static network.assay.agent.app.inference.Provider.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShutdownTest extends ProviderTestBase {
  @Test
  void aChargedAnswerReachesACoordinatorThatIsBehind() {
    provider.start();
    provider.engine.paused = true;
    coordinator.reading = new CompletableFuture<>();
    FakeCoordinator.Exchange running = provider.ask(provider.open(100), "hello");
    until("the first delta", () -> !running.deltas().isEmpty());

    var stopped = CompletableFuture.runAsync(provider.service()::close);
    until("the commit", () -> market.commits.size() == 1);
    var _ = coordinator.reading.completeOnTimeout(null, 3, TimeUnit.SECONDS);
    stopped.join();

    assertThat(running.end()).isCompleted();
    assertThat(running.response().amount()).isPositive();
  }

  @Test
  void aDrainEndsWithTheLastAnswerOrItsTimeout() throws InterruptedException {
    provider.start();
    provider.engine.paused = true;
    FakeCoordinator.Exchange running = provider.ask(provider.open(100), "hello");
    until("the first delta", () -> !running.deltas().isEmpty());

    provider.draining = true;
    provider.service().awaitAnswers(Duration.ofMillis(300));
    assertThat(running.end()).isNotDone();
    assertThat(provider.ask(provider.open(100), "hello").error())
        .isEqualTo("503 DEVICE_UNAVAILABLE");

    provider.engine.paused = false;
    provider.service().awaitAnswers(Duration.ofDays(1));
    assertThat(running.response().amount()).isPositive();
  }

  @Test
  void aModelThatCannotLoadAfterARestartCountsAsStopped() {
    provider.isEngineBroken = true;
    provider.launch();
    provider.awaitProblem("The card is gone.");
    until("the metric", () -> provider.service().stoppedModels() == 1);
  }

  @Test
  void anAgentThatRestartsWithoutOffersStaysReachableForItsSessions() {
    provider.start();
    var _ = provider.ask(provider.open(100), "hello").result();
    provider.kill();
    int earlier = coordinator.connections.get();

    provider.draining = true;
    provider.launch();

    until("a new connection", () -> coordinator.connections.get() > earlier);
    assertThat(provider.ask(provider.open(100), "hello").error())
        .isEqualTo("503 DEVICE_UNAVAILABLE");
  }
}
