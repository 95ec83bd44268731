package network.assay.coordinator.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.RentalStore;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A coordinator with running rentals, which can be listed and stopped. */
public final class FakeRentals implements AutoCloseable {
  private final HttpServer server;
  private final List<Machine> machines = new CopyOnWriteArrayList<>();

  /** Whether it behaves like release 0.5.0. */
  public volatile boolean isOld;

  public static final class Machine {
    public final String order;
    public final String name;
    private final JobSpec spec;
    public volatile boolean endedByWallet;
    public volatile boolean endedByToken;
    private volatile boolean noted;
    public volatile boolean closed;
    public volatile boolean unreadable;

    /** Whether the chain has paid its vouchers and refunded the rest. */
    public volatile boolean paidOut;

    private Machine(String order, JobSpec spec) {
      this.order = order;
      this.name = "assay-" + order.substring(2, 10);
      this.spec = spec;
    }
  }

  public FakeRentals() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  public URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  public Machine rent(Map<String, String> env, ContainerFeature... features) {
    List<ContainerFeature> all =
        new ArrayList<>(
            List.of(
                ContainerFeature.VOUCHERS,
                ContainerFeature.WRITABLE_ROOT,
                ContainerFeature.RENTAL));
    all.addAll(List.of(features));
    return run(env, all);
  }

  public Machine run(Map<String, String> env, List<ContainerFeature> features) {
    var limits = new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 60_000, 1_000);
    var outputs = List.of(new ContainerJob.Output("out", 1, 100));
    ContainerJob job =
        new ContainerJob(
            FakeCoordinator.IMAGE,
            "example.org/tools",
            List.of("true"),
            new TreeMap<>(env),
            outputs,
            List.of(),
            limits);
    for (ContainerFeature feature : features) {
      job = job.with(feature);
    }
    Bytes32 order = Keccak.hashUtf8(RentalStore.newToken());
    machines.addFirst(new Machine(order.hex(), JobSpec.ofContainer(job, order, 100, 100_000)));
    return machines.getFirst();
  }

  /** What the command that rented the machine has stored. */
  public RentalFile file(String name, Machine machine) {
    return new RentalFile(
        name,
        machine.order,
        url(),
        "token",
        Address.ZERO.hex(),
        "",
        BigInteger.ONE,
        60,
        null,
        false,
        false);
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    JsonNode body = CoordinatorApi.JSON.readTree(exchange.getRequestBody().readAllBytes());
    ObjectNode out = CoordinatorApi.JSON.createObjectNode();
    if (path.endsWith("/stream")) {
      streamTheEnd(exchange);
      return;
    }
    if (path.equals("/v1/jobs")) {
      list(exchange.getRequestURI().getQuery(), out);
    } else if (isOld && body.has("endBilling")) {
      out.put("reason", "UNKNOWN_FIELD");
    } else {
      machines.stream()
          .filter(each -> path.contains(each.order))
          .forEach(machine -> {
            machine.endedByWallet |= body.has("endBilling");
            machine.endedByToken |= body.has("token");
            machine.noted |= body.has("signature");
            show(machine, out);
            if (machine.unreadable) {
              out.put("reason", "TOO_BUSY");
            }
          });
    }
    byte[] bytes = CoordinatorApi.JSON.writeValueAsBytes(out);
    exchange.sendResponseHeaders(out.has("reason") ? 400 : 200, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private void streamTheEnd(HttpExchange exchange) throws IOException {
    byte[] events =
        "event: state\ndata: {\"state\": \"REFUNDED\"}\n\nevent: end\ndata: {}\n\n"
            .getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
    exchange.sendResponseHeaders(200, events.length);
    exchange.getResponseBody().write(events);
    exchange.close();
  }

  private void list(String query, ObjectNode out) {
    int from = machines.stream().map(each -> query.contains(each.order)).toList().indexOf(true) + 1;
    ArrayNode jobs = out.putArray("jobs");
    machines.stream().skip(from).limit(100).forEach(each -> show(each, jobs.addObject()));
    if (!isOld) {
      out.put("next", from + 100 < machines.size() ? machines.get(from + 99).order : "");
    }
  }

  /** One object has the fields of a job, a rental and a stop. */
  private void show(Machine machine, ObjectNode out) {
    boolean ended = machine.endedByWallet || machine.endedByToken || (machine.noted && !isOld);
    String jobId = JobIds.text(JobIds.metered(Bytes32.fromHex(machine.order), 1));
    out.put("orderHash", machine.order).put("jobId", jobId).put("state", "RUNNING");
    out.put("spec", new String(machine.spec.toBytes(), StandardCharsets.UTF_8));
    out.put("stopped", ended).put("reachable", !ended).put("money", "STOP_ON_CHAIN");
    ObjectNode attempt =
        out.putArray("attempts").addObject().put("jobId", jobId).put("state", "RUNNING");
    ObjectNode meter = attempt.putObject("metered").put("runUntilS", 1).put("spent", "6000");
    if (machine.closed) {
      attempt.put("state", "FINAL");
    }
    if (machine.paidOut) {
      List.of(out, attempt).forEach(each -> each.put("state", "REFUNDED").put("paid", "6000"));
    }
    if (machine.noted) {
      attempt
          .putArray("timeline")
          .addObject()
          .put("what", "STOPPED")
          .put("text", "stopped by its consumer");
    }
    if (!isOld) {
      out.put("billing", !ended).put("endedByWallet", machine.endedByWallet);
      meter.put("billing", !ended);
      out.putObject("purchase")
          .put("name", machine.name)
          .put("kind", "RENTAL")
          .put("runs", "example.org/tools\u001b[2J")
          .put("state", machine.paidOut ? "ENDED" : ended ? "CLOSING" : "RUNNING")
          .put("price", "360000")
          .put("hourly", true)
          .put("spent", "6000");
      out.put(
          "service",
          machine.spec.container().orElseThrow().env().getOrDefault("ASSAY_SERVICE", ""));
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
