package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent whose coordinator goes away and comes back. */
@Tag("integration")
class CoordinatorAwayTest {
  private final WordRuntime runtime = new WordRuntime();
  private final FakeNet net = new FakeNet(runtime, WordRuntime.MODEL);
  private final AtomicBoolean away = new AtomicBoolean();

  /** The world's coordinator while it is there; else nobody answers, and streams break. */
  private Coordinator coordinator() {
    return (Coordinator)
        Proxy.newProxyInstance(
            Coordinator.class.getClassLoader(),
            new Class<?>[] {Coordinator.class},
            (self, method, arguments) -> {
              while (method.getName().equals("watch") && !away.get()) {
                Thread.sleep(5);
              }
              if (away.get()) {
                throw new PortException("nobody answers");
              }
              return method.invoke(net, arguments);
            });
  }

  /** The periodic republication never comes due, so only the reconnection can send the offer. */
  private Ports withStoppedClock(Ports ports) {
    Clock stopped =
        new Clock() {
          @Override
          public long monotonicNs() {
            return 0;
          }

          @Override
          public long wallMs() {
            return ports.clock().wallMs();
          }
        };
    return new Ports(
            ports.runtime(),
            ports.acceptance(),
            ports.gpu(),
            ports.tee(),
            stopped,
            ports.journal(),
            net,
            net,
            net,
            Optional.empty())
        .withCoordinator(coordinator());
  }

  private int offers() {
    synchronized (net) {
      return net.offers.size();
    }
  }

  @Test
  void itSaysSoWhileItLastsAndIsOnSaleAgainAtOnce(@TempDir Path folder) {
    try (Agents.Life life =
        new Agents.Life(net, folder.resolve("agent.db"), runtime, this::withStoppedClock)) {
      Agents.await(
          "an offer and no trouble", () -> offers() == 1 && life.loop.lastError().isEmpty());
      away.set(true);
      Agents.await("the trouble", () -> life.loop.lastError().contains("nobody answers"));
      assertThat(offers()).isEqualTo(1);
      away.set(false);
      Agents.await("the offer, told again", () -> offers() >= 2);
      Agents.await("no trouble", () -> life.loop.lastError().isEmpty());
    }
  }
}
