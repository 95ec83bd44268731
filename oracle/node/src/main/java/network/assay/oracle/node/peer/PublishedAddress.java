package network.assay.oracle.node.peer;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.service.network.HostPort;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Tests whether this node answers at its address in the network's description. Behind a router
 * without hairpin NAT it cannot reach itself, so a request that a client sent there counts too.
 */
public final class PublishedAddress implements ServerInterceptor {
  static final int MISSES_MAX = 3;

  private final Supplier<Optional<HostPort>> published;
  private final Predicate<HostPort> answers;
  private final AtomicInteger misses = new AtomicInteger();
  private volatile String address = "";

  /**
   * @param published empty if the description does not list this node
   */
  public PublishedAddress(Supplier<Optional<HostPort>> published, Predicate<HostPort> answers) {
    this.published = published;
    this.answers = answers;
  }

  @Scheduled(fixedDelay = 30_000)
  void test() {
    Optional<HostPort> now = published.get();
    address = now.map(HostPort::toString).orElse("");
    if (now.isEmpty() || answers.test(now.get())) {
      misses.set(0);
    } else {
      misses.incrementAndGet();
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (address.equalsIgnoreCase(call.getAuthority())) {
      misses.set(0);
    }
    return next.startCall(call, headers);
  }

  public HealthReading health() {
    return misses.get() < MISSES_MAX
        ? HealthReading.up("No test of the published address keeps failing.")
        : HealthReading.degraded(
            "This node does not answer at its published address %s. Check the firewall and ingressListen, or send the team the new address."
                .formatted(address));
  }
}
