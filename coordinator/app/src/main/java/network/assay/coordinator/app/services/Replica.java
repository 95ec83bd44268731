package network.assay.coordinator.app.services;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.JobIds;

/** One rental of a service, from its first voucher until its last connection has closed. */
final class Replica implements AutoCloseable {
  private static final Duration CHECK_EVERY = Duration.ofSeconds(3);

  private static final Duration ATTACH_POLL = Duration.ofMillis(200);

  /** Its programs have 30 s after SIGTERM, and are killed within a minute. */
  private static final Duration DRAIN = Duration.ofSeconds(75);

  /** How many spellings a socket's path has. */
  private static final int SPELLINGS = 3;

  private final ServiceRental rental;
  private final ServiceNames names;
  private final AgentLink link;
  private final Map<ReplicaSocket.Use, ReplicaSocket> sockets;
  private final CountDownLatch retired = new CountDownLatch(1);
  private volatile HealthCheck health = HealthCheck.PENDING;
  private volatile boolean wasHealthy;
  private volatile boolean ending;
  private volatile long closesAtNs = System.nanoTime();

  Replica(
      ServiceRental rental,
      ServiceNames names,
      AgentLink link,
      Map<ReplicaSocket.Use, ReplicaSocket> sockets) {
    this.rental = rental;
    this.names = names;
    this.link = link;
    this.sockets = sockets;
  }

  /** Starts its checks. They have separate threads, so that slow DNS delays no health check. */
  void start() {
    Thread.ofVirtual().name("service-health").start(() -> repeat(this::checkHealth));
    Thread.ofVirtual().name("service-dns").start(() -> repeat(() -> names.checkDomains(domains())));
    Thread.ofVirtual().name("service-tls").start(() -> repeat(this::checkCertificates));
  }

  /** By the time that its agent has attached, Caddy may ask for its proven domains. */
  private Duration checkCertificates() {
    return isConnected() ? names.checkCertificates(domains()) : CHECK_EVERY;
  }

  private interface Check {
    /** Returns the pause before the next one. */
    Duration run() throws InterruptedException;
  }

  private void repeat(Check check) {
    try {
      Duration pause = Duration.ZERO;
      while (!retired.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        pause = check.run();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration checkHealth() throws InterruptedException {
    if (link.isAwaited()) {
      return ATTACH_POLL;
    }
    HealthCheck result = HealthCheck.run(link, names.host(), rental.terms());
    if (result.passed()) {
      wasHealthy = true;
    }
    health = result;
    return CHECK_EVERY;
  }

  List<String> domains() {
    return rental.terms().domains();
  }

  List<String> warnings() {
    return names.warnings(isConnected() ? domains() : List.of());
  }

  ServiceRental rental() {
    return rental;
  }

  AgentLink link() {
    return link;
  }

  Path socketPath(ReplicaSocket.Use use) {
    return Objects.requireNonNull(sockets.get(use)).path();
  }

  /**
   * The same path, spelled with more slashes after each attachment. Caddy pools its connections by
   * this text, so it stops reusing those that lead through a coordinator that is about to exit.
   */
  String socketName(ReplicaSocket.Use use) {
    Path path = socketPath(use);
    return path.getParent()
        + "/".repeat(1 + Math.floorMod(link.attachments(), SPELLINGS))
        + path.getFileName();
  }

  /** What a visitor's cookie calls it. A restart of the coordinator does not change that. */
  String id() {
    return JobIds.text(rental.jobId());
  }

  /** Checks another health path, which changes nothing. */
  HealthCheck tryHealthPath(String path) throws InterruptedException {
    return HealthCheck.run(link, names.host(), rental.terms().withHealth(path));
  }

  List<String> provenDomains() {
    return domains().stream().filter(names::isProven).toList();
  }

  boolean answersTo(String hostName) {
    return names.host().equals(hostName) || provenDomains().contains(hostName);
  }

  boolean admits(Optional<String> tokenHash) {
    return rental.terms().tokenHash().isEmpty() || rental.terms().tokenHash().equals(tokenHash);
  }

  boolean isConnected() {
    return link.isConnected();
  }

  /** Whether it may get requests, although its last check may have failed. */
  boolean isUsable() {
    return wasHealthy && isConnected() && !isRetired();
  }

  /** Whether it may be usable in a few seconds, so that a request should wait for it. */
  boolean isAwaited() {
    return !isRetired() && (link.isAwaited() || health.equals(HealthCheck.PENDING));
  }

  boolean isHealthy() {
    return health.passed() && isUsable();
  }

  boolean isEnding() {
    return ending;
  }

  String healthDetail() {
    return health.detail();
  }

  /** Takes a report for which the rental is billed. */
  synchronized void billed(boolean endAnnounced, Duration servedFor) {
    ending = endAnnounced;
    if (!isRetired()) {
      closesAtNs = System.nanoTime() + servedFor.toNanos();
    }
  }

  /** It gets no new request, and its running ones may finish. */
  synchronized void retire() {
    if (!isRetired()) {
      retired.countDown();
      closesAtNs = System.nanoTime() + DRAIN.toNanos();
    }
  }

  boolean isRetired() {
    return retired.getCount() == 0;
  }

  boolean isOver(long nowNs) {
    return nowNs - closesAtNs > 0;
  }

  void closeIdleConnections(long nowNs) {
    sockets.values().forEach(socket -> socket.closeIdle(nowNs));
  }

  @Override
  public void close() {
    retire();
    sockets.values().forEach(ReplicaSocket::close);
    link.close();
  }
}
