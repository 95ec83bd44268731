package network.assay.coordinator.client.proxy.jobs;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.Heartbeat;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.finetune.FineTuning;
import network.assay.coordinator.client.finetune.TunedModels;
import network.assay.coordinator.client.finetune.internal.TokenPreview;
import network.assay.coordinator.client.finetune.internal.TrainingData;
import network.assay.coordinator.client.finetune.internal.plan.TuningPlans;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.coordinator.client.program.ProgramRun;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code /v1/fine_tuning/jobs}. */
record TuningJobs(Records records, Uploads files, JobRoutes.Wallet wallet) {
  private static final FineTuning.Settings DEFAULT = FineTuning.Settings.DEFAULT;
  private static final int OFFER_WAIT_S = 300;
  private static final Pattern METADATA_KEY = Pattern.compile("metadata\\[(.*)]");

  ObjectNode create(ObjectNode request) {
    if (!request.at("/method/type").asString("supervised").equals("supervised")) {
      throw RequestRefused.invalid("method", "Only supervised fine-tuning is supported.");
    }
    JsonNode given =
        request.has("method")
            ? request.at("/method/supervised/hyperparameters")
            : request.path("hyperparameters");
    ObjectNode job =
        records
            .create("fine_tuning.job")
            .put("status", "running")
            .put("organization_id", "assay")
            .put("seed", request.path("seed").asInt(0))
            .putNull("fine_tuned_model")
            .putNull("finished_at")
            .putNull("error")
            .putNull("trained_tokens")
            .setAll(
                request.retain("model", "training_file", "validation_file", "suffix", "metadata"));
    job.putArray("result_files");
    job.putObject("hyperparameters")
        .put("n_epochs", given.path("n_epochs").intValue(DEFAULT.epochs()))
        .put("batch_size", given.path("batch_size").intValue(DEFAULT.batchSize()))
        .put("learning_rate_multiplier", given.path("learning_rate_multiplier").doubleValue(1));
    job.putObject("method")
        .put("type", "supervised")
        .putObject("supervised")
        .set("hyperparameters", job.path("hyperparameters"));
    List<String> notices = new ArrayList<>();
    FineTuning tuning =
        TuningPlans.plan(
            program(job),
            examples(job, "training_file"),
            validation(job),
            settings(job),
            notices::add);
    price(job, tuning, notices::add);
    ObjectNode stored = records.put(job);
    notices.forEach(
        notice -> records.append(stored.path("id").asString(), event("message", notice)));
    return stored;
  }

  /** The plan is stored with the job, so that a restart orders the same jobs. */
  private void price(ObjectNode job, FineTuning tuning, Consumer<String> say) {
    ProgramMarket.Split split =
        wallet
            .tunedModels()
            .market()
            .cheapest(tuning.program(), tuning.units(), tuning.unitsPerJob());
    wallet.spend(split.total());
    wallet.spend(split.total().negate());
    BigInteger deposit =
        publishes(job) ? wallet.tunedModels().deposit(tuning, say) : BigInteger.ZERO;
    job.put("assay_price", split.total().add(deposit).toString())
        .put("assay_deposit", deposit.toString())
        .put("assay_tokens", tuning.tokens())
        .put("assay_units_per_job", split.unitsPerJob());
  }

  /** A job of release 0.3.0 has no stored plan, and used an estimate. */
  private FineTuning stored(ObjectNode job) {
    List<String> train = examples(job, "training_file").lines();
    FineTuning.Settings settings = settings(job);
    return new FineTuning(
        program(job),
        train,
        validation(job).map(TrainingData::lines).orElse(List.of()),
        settings,
        job.path("assay_tokens")
            .asLong(TokenPreview.estimate(train, settings.maxTokens()).tokens()));
  }

  private ProgramManifest program(ObjectNode job) {
    return FineTuning.program(wallet.tunedModels().market(), job.path("model").asString(""));
  }

  private static FineTuning.Settings settings(ObjectNode job) {
    JsonNode chosen = job.path("hyperparameters");
    return new FineTuning.Settings(
        chosen.path("n_epochs").asInt(),
        chosen.path("batch_size").asInt(),
        DEFAULT.learningRate() * chosen.path("learning_rate_multiplier").asDouble(),
        DEFAULT.maxTokens(),
        job.path("seed").asInt());
  }

  private Optional<TrainingData> validation(ObjectNode job) {
    return job.hasNonNull("validation_file")
        ? Optional.of(examples(job, "validation_file"))
        : Optional.empty();
  }

  private TrainingData examples(ObjectNode job, String field) {
    return TrainingData.read(files.content(job.path(field).asString("")), field);
  }

  private boolean publishes(ObjectNode job) {
    return job.at("/metadata/publish")
        .asString("" + wallet.tunedModels().isAutomatic())
        .equals("true");
  }

  private ObjectNode event(String type, String message) {
    return records
        .create("fine_tuning.job.event")
        .put("level", "info")
        .put("type", type)
        .put("message", message);
  }

  static boolean isOpen(ObjectNode job) {
    return job.path("status").asString().equals("running");
  }

  ObjectNode end(String id, String status, Consumer<ObjectNode> change) {
    return records.update(
        id,
        job -> {
          if (isOpen(job)) {
            change.accept(job.put("status", status).put("finished_at", Records.nowS()));
          }
        });
  }

  /** Newest first. A query selects by {@code metadata[KEY]=VALUE}, or by {@code metadata=null}. */
  List<ObjectNode> list(Map<String, String> query) {
    return records.all().stream()
        .filter(job ->
            query.entrySet().stream().allMatch(filter -> matches(job.path("metadata"), filter)))
        .toList();
  }

  private static boolean matches(JsonNode metadata, Map.Entry<String, String> filter) {
    Matcher key = METADATA_KEY.matcher(filter.getKey());
    return key.matches()
        ? metadata.path(key.group(1)).asString("").equals(filter.getValue())
        : !filter.equals(Map.entry("metadata", "null")) || metadata.isEmpty();
  }

  /** A checkpoint is a model that can be used, and only a job's result becomes one. */
  List<ObjectNode> checkpoints(String id) {
    var _ = records.get(id);
    return List.of();
  }

  List<ObjectNode> events(String id) {
    List<ObjectNode> events = new ArrayList<>();
    records.readLog(records.get(id).path("id").asString(), events::add);
    return events.reversed();
  }

  void run(String id) throws IOException, InterruptedException {
    try (Heartbeat lines = new Heartbeat(line -> records.append(id, event("message", line)))) {
      ObjectNode job = records.get(id);
      FineTuning tuning = stored(job);
      var events = new Events(this, id, tuning.stepsPerUnit(), tuning.units(), lines);
      train(job, tuning, events);
      Consumer<ObjectNode> listing = publish(job, tuning, events);
      ArrayNode results = resultFiles(records.path(id, ""));
      lines.pause();
      end(
          id,
          "succeeded",
          listing.andThen(done ->
              done.put("trained_tokens", tuning.trainedTokens()).set("result_files", results)));
    } catch (ConsumerException | RequestRefused | ModelException | CancellationException e) {
      if (!Thread.currentThread().isInterrupted()) {
        end(
            id,
            "failed",
            job -> job.putObject("error").put("code", "job_failed").put("message", e.getMessage()));
      }
    }
  }

  private void train(ObjectNode job, FineTuning tuning, Events events) throws IOException {
    int unitsPerJob = job.path("assay_units_per_job").asInt(tuning.unitsPerJob());
    BigInteger quoted =
        new BigInteger(job.path("assay_price").asString())
            .subtract(new BigInteger(job.path("assay_deposit").asString("0")));
    // Another provider may ask up to twice the quoted price.
    BigInteger priceMax =
        quoted.shiftLeft(1).divide(BigInteger.valueOf(Math.ceilDiv(tuning.units(), unitsPerJob)));
    tuning.run(
        wallet.tunedModels().market(), unitsPerJob, priceMax, records.path(events.id, ""), events);
  }

  private ArrayNode resultFiles(Path folder) throws IOException {
    ArrayNode results = JsonNodeFactory.instance.arrayNode();
    for (String name : CacheFiles.list(folder)) {
      if (name.startsWith("adapter_") || name.startsWith("receipts/")) {
        results.add(
            files
                .add(
                    name,
                    "fine-tune-results",
                    OptionalLong.empty(),
                    out -> Files.copy(folder.resolve(name), out))
                .path("id"));
      }
    }
    return results;
  }

  /** Lists the model if that is wanted, and returns what the job's record gets. */
  private Consumer<ObjectNode> publish(ObjectNode job, FineTuning tuning, Events events)
      throws IOException, InterruptedException {
    if (events.isCancelled() || !publishes(job)) {
      events.say(
          "The model is not listed. That makes its weights public, and needs the metadata {\"publish\": \"true\"}.");
      return _ -> {};
    }
    try {
      TunedModels.Listing listing =
          wallet
              .tunedModels()
              .publish(
                  tuning,
                  records.path(events.id, ""),
                  job.path("suffix").stringValue(""),
                  events::say);
      events.say(
          "The model is listed as " + listing.name() + ". Waiting for a provider to offer it.");
      for (int waitedS = 0;
          waitedS < OFFER_WAIT_S && !wallet.isOffered(listing.name());
          waitedS++) {
        Thread.sleep(1_000);
      }
      return done ->
          done.put("fine_tuned_model", listing.name())
              .put("assay_audits_tell_it_from_its_base", listing.isDistinct());
    } catch (ModelException e) {
      events.say("The model is not listed. " + e.getMessage());
      return done ->
          done.putObject("error").put("code", "not_listed").put("message", e.getMessage());
    }
  }

  private record Events(TuningJobs jobs, String id, int stepsPerUnit, int units, Heartbeat lines)
      implements ProgramRun.Owner {
    @Override
    public void spend(BigInteger amount) {
      jobs.wallet.spend(amount);
    }

    @Override
    public boolean isCancelled() {
      return !isOpen(jobs.records.get(id));
    }

    @Override
    public void say(String sentence) {
      lines.accept(sentence);
    }

    @Override
    public void progress(Map<String, Double> figures) {
      long step = Math.round(figures.getOrDefault("unit", 0.0) + 1) * stepsPerUnit;
      ObjectNode event =
          jobs.event(
              "metrics",
              "Step %d/%d: training loss=%s"
                  .formatted(step, units * stepsPerUnit, figures.get("loss")));
      event
          .putObject("data")
          .put("step", step)
          .put("total_steps", units * stepsPerUnit)
          .put("train_loss", figures.get("loss"))
          .put("valid_loss", figures.get("validation"))
          .put("base_valid_loss", figures.get("baseline"));
      jobs.records.append(id, event);
    }
  }
}
