package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.support.DurationText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Commands that talk to a running agent over loopback. */
final class ControlCommands {
  private static final int ANSWER_BYTES_MAX = 1 << 20;

  /** The timeout is long because the status needs chain reads, which an RPC service may delay. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private ControlCommands() {}

  static String dollars(JsonNode baseUnits) {
    return Amounts.dollars(new BigInteger(baseUnits.asString("0")));
  }

  /** The options that select a running agent, and the HTTP client for it. */
  static final class Running {
    private static final int DEFAULT_PORT = 7371;

    @Option(names = "--port", description = "The agent's healthPort, instead of --config.")
    private @Nullable Integer port;

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description =
            "The agent's configuration file. Default: "
                + AgentCommand.DEFAULT_CONFIG
                + " if it exists, and otherwise port "
                + DEFAULT_PORT
                + ".")
    private @Nullable Path config;

    static Running configuredBy(Path file) {
      Running agent = new Running();
      agent.config = file;
      return agent;
    }

    private int port() {
      if (port != null) {
        return port;
      }
      Path file = config == null ? Path.of(AgentCommand.DEFAULT_CONFIG) : config;
      if (config == null && !Files.exists(file)) {
        return DEFAULT_PORT;
      }
      int configured = AgentSettings.read(file, System.getenv()).healthPort();
      if (configured == 0) {
        throw new ConfigProblem(
            "healthPort is 0 in " + file + ". Pass the port that the agent printed as --port.");
      }
      return configured;
    }

    String ask(String path) throws IOException {
      return new String(answer(request(path).build()).body().toArray(), UTF_8);
    }

    /**
     * Sends a GET request to the agent and returns the body. Throws on an HTTP error, and reports a
     * 404 as an outdated agent (release 0.4.0 or older).
     */
    String askNew(String path) throws IOException {
      BoundedHttp.Answer answer = answer(request(path).build());
      if (!answer.isOk()) {
        throw new IOException(
            answer.status() == 404
                ? "The running agent is of release 0.4.0 or older. Drain and restart it."
                : "The agent responded with HTTP status " + answer.status() + ". See its log.");
      }
      return new String(answer.body().toArray(), UTF_8);
    }

    URI url(String path) {
      return URI.create("http://127.0.0.1:" + port() + path);
    }

    private void drain(boolean on, String query) throws IOException {
      requireDone(toggle("/drain" + query, AgentController.DRAIN_HEADER, on));
    }

    private void clearFaults() throws IOException {
      requireDone(answer(request("/faults").DELETE().build()).status());
    }

    /** Joins or leaves the inference market. */
    void setMember(boolean member) throws IOException {
      int status = toggle("/inference", AgentController.INFERENCE_HEADER, member);
      if (status == 404) {
        throw new IOException(
            "This agent does not sell inference. Set \"inference\" in agent.json, then drain and restart it.");
      }
      requireDone(status);
    }

    private int toggle(String path, String header, boolean on) throws IOException {
      return answer(
              request(path)
                  .header(header, on ? "on" : "off")
                  .POST(HttpRequest.BodyPublishers.noBody())
                  .build())
          .status();
    }

    private static void requireDone(int status) throws IOException {
      if (status != 204) {
        throw new IOException(
            "The agent responded with HTTP status " + status + " instead of 204.");
      }
    }

    private HttpRequest.Builder request(String path) {
      return HttpRequest.newBuilder(url(path));
    }

    private BoundedHttp.Answer answer(HttpRequest request) throws IOException {
      try (BoundedHttp http = new BoundedHttp(TIMEOUT, ANSWER_BYTES_MAX)) {
        return http.send(request);
      } catch (IOException e) {
        throw new IOException(
            "No agent responds on loopback port " + port() + ": " + e.getMessage(), e);
      }
    }
  }

  @Command(
      name = "drain",
      description = "Withdraw a running agent's offers. It finishes its jobs and accepts no more.",
      mixinStandardHelpOptions = true)
  static final class Drain implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin Running agent = new Running();

    @Option(names = "--undo", description = "Accept jobs again.")
    boolean undo;

    @Option(
        names = "--end-rentals-in",
        paramLabel = "TIME",
        description =
            "Tell the renters, and end their rentals after this time, such as 30m. Their volumes are saved.")
    Optional<String> endRentalsIn = Optional.empty();

    @Option(names = "--json", description = "Print the agent's status as JSON.")
    boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
      agent.drain(!undo, endRentalsIn.map(this::query).orElse(""));
      if (!undo && !offersAreWithdrawn()) {
        spec.commandLine()
            .getErr()
            .println("The coordinator has not confirmed the withdrawal. The agent keeps trying.");
      }
      String body = agent.ask("/status");
      PrintWriter out = spec.commandLine().getOut();
      out.println(json ? body : sentence(JsonMapper.shared().readTree(body)));
      return 0;
    }

    private String query(String time) {
      OptionalLong seconds = DurationText.seconds(time, DurationText.Bare.REFUSED);
      if (undo || seconds.isEmpty() || seconds.getAsLong() > Integer.MAX_VALUE) {
        throw new ConfigProblem(
            "--end-rentals-in takes a time such as 90s, 30m or 2h, and no --undo.");
      }
      return "?endRentalsInS=" + seconds.getAsLong();
    }

    private boolean offersAreWithdrawn() throws IOException, InterruptedException {
      long startNs = System.nanoTime();
      while (!JsonMapper.shared().readTree(agent.ask("/offers")).isEmpty()) {
        if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
          return false;
        }
        Thread.sleep(Duration.ofMillis(100));
      }
      return true;
    }

    private String sentence(JsonNode status) {
      int jobs = status.path("jobs").size();
      return undo
          ? "the agent takes jobs again"
          : "the agent takes no more jobs; "
              + jobs
              + " unfinished"
              + (status.path("inference").isObject()
                  ? ". Keep it running until its held inference pay is released."
                  : "");
    }
  }

  @Command(
      name = "faults",
      description = "Show the faults that keep a running agent's GPUs withdrawn.",
      mixinStandardHelpOptions = true)
  static final class Faults implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin Running agent = new Running();

    @Option(names = "--clear", description = "Offer again. Reset or replace the GPU first.")
    boolean clear;

    @Option(names = "--json", description = "Print the remaining faults as JSON.")
    boolean json;

    @Override
    public Integer call() throws IOException {
      if (clear) {
        agent.clearFaults();
      }
      String body = agent.ask("/faults");
      PrintWriter out = spec.commandLine().getOut();
      JsonNode faults = JsonMapper.shared().readTree(body);
      if (json || faults.isEmpty()) {
        out.println(json ? body : "There is no GPU fault.");
        return 0;
      }
      for (JsonNode fault : faults) {
        out.println(
            "%s  %s: %s"
                .formatted(
                    Instant.ofEpochSecond(fault.path("seenAtS").asLong()),
                    fault.path("gpu").asString(""),
                    fault.path("detail").asString("")));
      }
      out.println("These GPUs stay withdrawn until you run assay agent faults --clear.");
      return 0;
    }
  }

  @Command(
      name = "offers",
      description = "Show a running agent's current offers.",
      mixinStandardHelpOptions = true)
  static final class Offers implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin Running agent = new Running();

    @Option(names = "--json", description = "Print the result as JSON.")
    boolean json;

    @Override
    public Integer call() throws IOException {
      String body = agent.ask("/offers");
      PrintWriter out = spec.commandLine().getOut();
      if (json) {
        out.println(body);
        return 0;
      }
      JsonNode offers = JsonMapper.shared().readTree(body);
      if (offers.isEmpty()) {
        out.println("no offer is active; assay agent status shows the reason");
      }
      for (JsonNode offer : offers) {
        out.println(
            "offer %s: %s, %s at a time, %s, until %s"
                .formatted(
                    offer.path("offerHash").asString(""),
                    price(offer),
                    offer.path("concurrentMax").asString(""),
                    grades(offer),
                    Instant.ofEpochSecond(offer.path("expiry").asLong(0))));
      }
      return 0;
    }

    private static String price(JsonNode offer) {
      BigInteger price = new BigInteger(offer.path("price").asString("0"));
      if (!offer.path("unit").asString("").equals("second")) {
        return Amounts.dollars(price) + " a job";
      }
      BigInteger hour = price.multiply(BigInteger.valueOf(3_600));
      return "%s a second (%s/h)".formatted(Amounts.dollars(price), Amounts.dollars(hour));
    }

    private static String grades(JsonNode offer) {
      return offer
          .path("grades")
          .valueStream()
          .map(grade -> grade.asString().toLowerCase(Locale.ROOT))
          .collect(Collectors.joining(" or ", "grade ", ""));
    }
  }
}
