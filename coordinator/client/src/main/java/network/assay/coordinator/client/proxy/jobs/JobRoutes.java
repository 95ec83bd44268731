package network.assay.coordinator.client.proxy.jobs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.finetune.TunedModels;
import network.assay.coordinator.client.proxy.internal.Pages;
import network.assay.coordinator.client.text.JsonLines;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The routes of files, batches and fine-tuning jobs. Unfinished work continues when it is opened.
 */
public final class JobRoutes implements AutoCloseable {
  public static final Pattern PATH =
      Pattern.compile("/v1/(files|batches|fine_tuning/jobs)(?:/([\\w-]+)(/\\w+)?)?/?");
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** What these routes need from the client that pays. */
  public interface Wallet {
    List<String> routes();

    ObjectNode buy(String route, ObjectNode request);

    /** The same. If an answer is bought, {@code onReceipt} gets the id of the first receipt. */
    default ObjectNode buy(String route, ObjectNode request, Consumer<Bytes32> onReceipt) {
      return buy(route, request);
    }

    /** Takes an amount out of the budget, or refuses. A negative one returns to it. */
    void spend(BigInteger amount);

    /** Refuses if the proxy cannot order jobs. */
    TunedModels tunedModels();

    boolean isOffered(String model);

    void warn(String problem);
  }

  /**
   * One request.
   *
   * @param fields of the query and the form, and an upload's {@code filename}
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Request(String method, String path, Map<String, String> fields, byte[] body) {
    private String field(String name) {
      return fields.getOrDefault(name, "");
    }

    private ObjectNode page(List<ObjectNode> newestFirst) {
      return Pages.of(newestFirst, fields, Pages.USUAL_LIMIT);
    }
  }

  private interface Task {
    void run(String id) throws IOException, InterruptedException;
  }

  private final Wallet wallet;
  private final Uploads files;
  private final Batches batches;
  private final TuningJobs tunings;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  public JobRoutes(Path folder, Wallet wallet) {
    this.wallet = wallet;
    files = new Uploads(new Records(folder.resolve("files"), "file-"));
    batches =
        new Batches(
            new Records(folder.resolve("batches"), "batch_"), files, wallet.routes(), wallet);
    tunings = new TuningJobs(new Records(folder.resolve("fine-tuning"), "ftjob-"), files, wallet);
  }

  public void resume() {
    batches.records().all().stream()
        .filter(Batches::isOpen)
        .forEach(batch -> start(batch, batches::run));
    tunings.records().all().stream()
        .filter(TuningJobs::isOpen)
        .forEach(job -> start(job, tunings::run));
  }

  /** Deletes the files that have expired. */
  public void prune() {
    try {
      files.deleteExpired();
    } catch (IOException | RequestRefused e) {
      wallet.warn("Expired files cannot be deleted: " + e);
    }
  }

  private ObjectNode start(ObjectNode object, Task task) {
    String id = object.path("id").asString();
    var _ =
        threads.submit(() -> {
          while (true) {
            try {
              task.run(id);
              return id;
            } catch (IOException | RuntimeException e) {
              if (threads.isShutdown()) {
                return id;
              }
              wallet.warn(id + " will be tried again: " + e);
              Thread.sleep(RETRY);
            }
          }
        });
    return object;
  }

  /** Replies with an object or with a file's content. */
  public void serve(Request request, Consumer<JsonNode> json, Consumer<Path> content) {
    MatchResult path = PATH.matcher(request.path).results().findFirst().orElseThrow();
    String id = Objects.requireNonNullElse(path.group(2), "");
    String route =
        request.method
            + " "
            + path.group(1)
            + (id.isEmpty() ? "" : "/ID")
            + Objects.requireNonNullElse(path.group(3), "");
    try {
      if (route.equals("GET files/ID/content")) {
        content.accept(files.content(id));
      } else {
        json.accept(answer(route, id, request));
      }
    } catch (ConsumerException e) {
      throw new RequestRefused(400, e.reason(), "", String.valueOf(e.getMessage()));
    } catch (JacksonException e) {
      throw RequestRefused.invalid(
          "", "The request is not a JSON object: " + e.getOriginalMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonNode answer(String route, String id, Request request) throws IOException {
    String purpose = request.field("purpose");
    return switch (route) {
      case "POST files" -> upload(request, purpose);
      case "GET files" -> Pages.of(files.list(purpose), request.fields, Pages.LIMIT_MAX);
      case "GET files/ID" -> files.get(id);
      case "DELETE files/ID" -> files.delete(id);
      case "POST batches" ->
          start(
              batches.create(CoordinatorApi.JSON.readValue(request.body, ObjectNode.class)),
              batches::run);
      case "GET batches" -> request.page(batches.records().all());
      case "GET batches/ID" -> batches.records().get(id);
      case "POST batches/ID/cancel" -> batches.cancel(id);
      case "POST fine_tuning/jobs" ->
          start(
              tunings.create(CoordinatorApi.JSON.readValue(request.body, ObjectNode.class)),
              tunings::run);
      case "GET fine_tuning/jobs" -> request.page(tunings.list(request.fields));
      case "GET fine_tuning/jobs/ID" -> tunings.records().get(id);
      case "GET fine_tuning/jobs/ID/events" -> request.page(tunings.events(id));
      case "GET fine_tuning/jobs/ID/checkpoints" -> request.page(tunings.checkpoints(id));
      case "POST fine_tuning/jobs/ID/cancel" -> tunings.end(id, "cancelled", _ -> {});
      default ->
          throw new RequestRefused(
              404,
              "unknown_url",
              "",
              "The proxy does not serve " + request.method + " " + request.path + ".");
    };
  }

  private ObjectNode upload(Request request, String purpose) throws IOException {
    String name = request.fields.get("filename");
    if (request.body.length > JsonLines.BYTES_MAX) {
      throw new RequestRefused(
          413, "TOO_LARGE", "file", "A file has at most " + JsonLines.BYTES_MAX + " bytes.");
    }
    if (name == null || purpose.isEmpty()) {
      throw RequestRefused.invalid("file", "Send a multipart form with \"file\" and \"purpose\".");
    }
    OptionalLong lifetimeS =
        Uploads.lifetimeS(
            "expires_after",
            request.field("expires_after[anchor]"),
            request.field("expires_after[seconds]"));
    return files.add(name, purpose, lifetimeS, out -> out.write(request.body));
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
