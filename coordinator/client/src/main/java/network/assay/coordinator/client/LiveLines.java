package network.assay.coordinator.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.support.PrintableText;
import tools.jackson.databind.JsonNode;

/** Streams a job's events and output, line by line. */
final class LiveLines {
  /** Matches terminal colour and cursor codes, and text that a carriage return overwrote. */
  private static final Pattern REDRAWN =
      Pattern.compile("(?s)\\A.*\\r(?=[^\\r])|\\r|\\e\\[[0-9;?]{0,32}[A-Za-z]");

  private final CoordinatorApi api;
  private final OrderStore store;

  LiveLines(CoordinatorApi api, OrderStore store) {
    this.api = api;
    this.store = store;
  }

  void live(String id, boolean follow, Consumer<ConsumerClient.LiveLine> listener) {
    read(id, follow, openLines(id), listener);
  }

  /** Streams only the container's stdout and stderr, without control codes or overwritten text. */
  void output(String id, boolean follow, Consumer<ConsumerClient.LiveLine> listener) {
    UnaryOperator<String> open = openLines(id);
    read(
        id,
        follow,
        sealed -> REDRAWN.matcher(open.apply(sealed)).replaceAll(""),
        line -> {
          if (line.kind().equals("stdout") || line.kind().equals("stderr")) {
            listener.accept(line);
          }
        });
  }

  private void read(
      String id,
      boolean follow,
      UnaryOperator<String> open,
      Consumer<ConsumerClient.LiveLine> listener) {
    String[] last = {""};
    boolean[] over = {false};
    while (!over[0]) {
      try {
        api.stream(
            "/v1/jobs/" + id + "/stream",
            last[0],
            (name, eventId, data) -> {
              ConsumerClient.LiveLine line = lineOf(name, eventId, data, open);
              if (name.equals("log")) {
                last[0] = eventId;
              }
              over[0] = name.equals("end") || (name.equals("now") && !follow);
              if (!name.equals("end") && !name.equals("now")) {
                listener.accept(line);
              }
              return !over[0];
            });
      } catch (ConsumerException e) {
        if (!follow || !e.reason().equals("COORDINATOR_UNREACHABLE")) {
          throw e;
        }
      }
      if (!over[0]) {
        OrderFollower.pause();
      }
    }
  }

  /** Returns the function that decrypts a container's log lines, if they are sealed. */
  private UnaryOperator<String> openLines(String id) {
    String orderHash =
        id.startsWith("0x") ? id : api.get("/v1/jobs/" + id).path("orderHash").asString("");
    return store
        .known(orderHash)
        .filter(order -> order.toSpec().hasSealedLog())
        .<UnaryOperator<String>>map(order -> {
          Bytes32 specHash = order.toOrder().specHash();
          return line -> ResultSealing.openLine(order.secret(), specHash, line);
        })
        .orElse(UnaryOperator.identity());
  }

  private static ConsumerClient.LiveLine lineOf(
      String name, String id, JsonNode data, UnaryOperator<String> open) {
    String text =
        switch (name) {
          case "log" -> open.apply(data.path("text").asString(""));
          case "usage" -> usage(data);
          default -> data.path("state").asString("");
        };
    String kind = name.equals("log") ? data.path("kind").asString("") : name;
    return new ConsumerClient.LiveLine(kind, id, PrintableText.ofProse(text, "?", "\t"));
  }

  /** Formats the resource usage that is known for a container so far. */
  private static String usage(JsonNode data) {
    List<String> known = new ArrayList<>();
    if (data.has("cpuMs")) {
      known.add(
          String.format(Locale.ROOT, "%.1f s of CPU time", data.path("cpuMs").asLong(0) / 1_000.0));
    }
    if (data.has("memoryPeakBytes")) {
      known.add("at most " + mebibytes(data.path("memoryPeakBytes")) + " of memory");
    }
    if (data.has("ioBytes")) {
      known.add(mebibytes(data.path("ioBytes")) + " read and written");
    }
    return String.join(", ", known);
  }

  private static String mebibytes(JsonNode bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes.asLong(0) / 1_048_576.0);
  }
}
