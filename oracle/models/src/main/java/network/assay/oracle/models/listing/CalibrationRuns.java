package network.assay.oracle.models.listing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.checkpoint.CalibrationPrompts;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.vllm.EngineCapacity;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.Generation;
import network.assay.oracle.models.vllm.PassPrecision;
import network.assay.oracle.models.vllm.Sizing;
import network.assay.oracle.models.vllm.TokenEngine;
import network.assay.oracle.models.vllm.VllmProcess;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the calibration's prompts on one engine after another, and keeps each engine's results for a
 * restart.
 */
final class CalibrationRuns {
  static final int ANSWER_TOKENS = 64;
  private static final int CONTEXT_TOKENS = 4_096;
  private static final int PROMPTS_AT_ONCE = 16;

  /** The number for {@code --max-model-len auto}. */
  private static final int AUTO_CONTEXT = -1;

  /** All answers fit into one pass of a reference server. */
  private static final int ANSWERS_IN_ONE_PASS = 256;

  private static final Bytes32 CACHE_KEY = Keccak.hashUtf8("calibration");

  private final LocalModel model;
  private final List<Task> tasks;
  private final RenderingCodec codec;
  private final ListingOptions options;
  private final Supplier<Map<String, Path>> files;
  private final Path folder;
  private final Consumer<String> progress;

  /**
   * A prompt to answer.
   *
   * @param isLong whether the prompt is. Its answer has its full length, and the second half is
   *     generated after a hit in the engine's prefix cache.
   */
  record Task(Call call, int answerTokens, boolean isLong) {
    static Task of(Call call) {
      return new Task(call, ANSWER_TOKENS, false);
    }
  }

  /**
   * An answer to the prompt with this index, and an engine's most likely tokens at each of its
   * positions.
   */
  record Trace(int prompt, int[] answer, List<TopLogits> rows) {}

  /**
   * One engine's traces. The reference server and the runs of release 0.5.0 have no capacity.
   *
   * @param workMs without the engine's start; absent up to release 0.6.0
   */
  record Run(
      String setup,
      String version,
      List<Trace> traces,
      Optional<EngineCapacity> capacity,
      Optional<Long> workMs) {
    static Run timed(
        EngineSetup setup,
        TokenEngine engine,
        Optional<EngineCapacity> capacity,
        Function<TokenEngine, List<Trace>> work) {
      long startNs = System.nanoTime();
      List<Trace> traces = work.apply(engine);
      long workMs = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
      return new Run(setup.name(), engine.version(), traces, capacity, Optional.of(workMs));
    }

    /** This evaluation's time for the answers of these runs, relative to serving the first's. */
    Optional<Double> rerunFactor(List<Run> served) {
      return workMs.flatMap(rerunMs ->
          served
              .getFirst()
              .workMs()
              .map(servedMs ->
                  Calibration.rounded((double) rerunMs / served.size() / Math.max(1, servedMs))));
    }

    Optional<Sizing> sizing(int contextTokens, String reason) {
      return capacity.map(
          engine -> new Sizing(engine.slots(), contextTokens, engine.slotsReason() + " " + reason));
    }
  }

  /** What the reference server says about this checkpoint on this machine. */
  record ReferenceCheck(
      Optional<String> obstacle, boolean hasGpu, int contextTokens, boolean hasFp8Activations) {
    static ReferenceCheck failed(String obstacle) {
      return new ReferenceCheck(Optional.of(obstacle), false, 0, false);
    }
  }

  CalibrationRuns(
      LocalModel model,
      RenderingCodec codec,
      ListingOptions options,
      Supplier<Map<String, Path>> files,
      Path folder,
      Consumer<String> progress) {
    this.model = model;
    this.tasks =
        CalibrationPrompts.all(codec, model.manifest().modelKind().readsImages(), ANSWER_TOKENS)
            .stream()
            .map(Task::of)
            .toList();
    this.codec = codec;
    this.options = options;
    this.files = files;
    this.folder = folder;
    this.progress = progress;
  }

  private CalibrationRuns(
      CalibrationRuns other, List<Task> tasks, Supplier<Map<String, Path>> files) {
    this.model = other.model;
    this.tasks = tasks;
    this.codec = other.codec;
    this.options = other.options;
    this.files = files;
    this.folder = other.folder;
    this.progress = other.progress;
  }

  /** The same with these questions before the protocol's own. */
  CalibrationRuns withQuestions(List<String> questions) {
    Stream<Task> first =
        questions.stream()
            .map(question -> Task.of(CalibrationPrompts.question(question, ANSWER_TOKENS)));
    return new CalibrationRuns(this, Stream.concat(first, tasks.stream()).toList(), files);
  }

  /** The same with these tasks after the others. */
  CalibrationRuns followedBy(List<Task> more) {
    return new CalibrationRuns(this, Stream.concat(tasks.stream(), more.stream()).toList(), files);
  }

  /** The same prompts for other weights with the same tokenizer. */
  CalibrationRuns withFiles(Supplier<Map<String, Path>> others) {
    return new CalibrationRuns(this, tasks, others);
  }

  List<Task> tasks() {
    return tasks;
  }

  RenderingCodec codec() {
    return codec;
  }

  Manifest manifest() {
    return model.manifest();
  }

  void say(String line) {
    progress.accept(line);
  }

  /** Downloads the weights, and fails if this control would equal them. */
  void requireEffect(EngineSetup control) {
    control.requireEffect(files.get());
  }

  boolean isChangedBy(EngineSetup control) {
    return control.changes(files.get());
  }

  Run generate(EngineSetup setup) {
    return onVllm(setup, "", contextTokens(), this::generateAll);
  }

  /** The longest context with which vLLM starts in each of these set-ups. */
  int longestContext(List<EngineSetup> setups) {
    return setups.stream()
        .map(setup -> onVllm(setup, "capacity", AUTO_CONTEXT, _ -> List.of()))
        .mapToInt(run -> run.capacity().orElseThrow().contextTokens())
        .min()
        .orElseThrow();
  }

  /** Short prompts share a batch, as on a provider. A long one would stall it, and comes later. */
  private List<Trace> generateAll(TokenEngine engine) {
    int firstLong = (int) tasks.stream().takeWhile(task -> !task.isLong()).count();
    int batchTokens = tasks.stream().limit(firstLong).mapToInt(this::promptTokens).sum();
    List<Trace> traces =
        IntStream.range(0, firstLong)
            .boxed()
            .gather(
                Gatherers.mapConcurrent(
                    PROMPTS_AT_ONCE, prompt -> generateShort(engine, prompt, batchTokens)))
            .collect(Collectors.toCollection(ArrayList::new));
    for (int prompt = firstLong; prompt < tasks.size(); prompt++) {
      progress.accept(
          "Calibrating: running a prompt of %,d tokens".formatted(promptTokens(tasks.get(prompt))));
      traces.add(generateLong(engine, prompt));
    }
    return traces;
  }

  private int promptTokens(Task task) {
    return codec.prompt(task.call()).tokens().length;
  }

  /** Evaluates given answers, as an oracle with vLLM would. */
  Run evaluate(EngineSetup setup, List<Trace> answers) {
    return onVllm(
        setup,
        textOf(answers),
        contextTokens(),
        engine ->
            answers.stream()
                .gather(
                    Gatherers.mapConcurrent(
                        PROMPTS_AT_ONCE, trace -> evaluate(engine, trace, PassPrecision.FLOAT32)))
                .toList());
  }

  /** The traces of a reference server: first those in 32 bits, then the rounded ones. */
  Run evaluateOnReference(
      EngineSetup setup, List<Trace> exactly, List<Trace> rounded, PassPrecision precision) {
    List<Trace> all = Stream.concat(exactly.stream(), rounded.stream()).toList();
    Function<TokenEngine, List<Trace>> work =
        engine ->
            IntStream.range(0, all.size())
                .boxed()
                .gather(
                    Gatherers.mapConcurrent(
                        ANSWERS_IN_ONE_PASS,
                        i ->
                            evaluate(
                                engine,
                                all.get(i),
                                i < exactly.size() ? PassPrecision.FLOAT32 : precision)))
                .toList();
    return kept(
        List.of("reference", setup, exactly.size(), precision, textOf(all)),
        () -> onReference(setup, engine -> Run.timed(setup, engine, Optional.empty(), work)));
  }

  /** Starts the reference server once, to learn whether it reads this checkpoint. */
  ReferenceCheck checkReference(ModelConfig config) {
    if (PackedRounding.of(config.quantization()).isPresent()) {
      return ReferenceCheck.failed("The reference server does not read this quantisation.");
    }
    if (model.manifest().modelKind().readsImages()) {
      return ReferenceCheck.failed(
          "The reference server reads no images. To use it, give --text-only.");
    }
    try {
      return onReference(EngineSetup.PUBLISHED, this::check);
    } catch (ModelException e) {
      Optional<String> shortage = ReferenceServer.lackOfMemory(e);
      if (shortage.isPresent()) {
        throw new ModelException(shortage.get() + " Free memory, or use a larger GPU.", e);
      }
      return ReferenceCheck.failed(ReferenceServer.unsupportedBy(e).orElseThrow(() -> e));
    }
  }

  private ReferenceCheck check(TokenEngine server) {
    int tokens = server.model().contextTokens();
    boolean hasGpu = !server.referenceState().path("device").asString("").equals("cpu");
    return new ReferenceCheck(
        Optional.empty(), hasGpu, tokens, server.offers(PassPrecision.FLOAT8));
  }

  private static String textOf(List<Trace> answers) {
    return answers.stream()
        .map(trace -> Arrays.toString(trace.answer()))
        .collect(Collectors.joining());
  }

  private Trace generateShort(TokenEngine engine, int prompt, int batchTokens) {
    Task task = tasks.get(prompt);
    EnginePrompt input = codec.enginePrompt(task.call());
    List<Generation.Token> tokens = new ArrayList<>();
    engine.generateInBatch(
        new Generation(input, task.answerTokens(), samplingOf(task), Bytes32.ZERO),
        codec.settings().endTokens(),
        batchTokens,
        tokens::add);
    return traceOf(prompt, tokens);
  }

  private Trace generateLong(TokenEngine engine, int prompt) {
    Task task = tasks.get(prompt);
    EnginePrompt input = codec.enginePrompt(task.call());
    List<Generation.Token> tokens = new ArrayList<>();
    for (int half = 0; half < 2; half++) {
      EnginePrompt continued = input.followedBy(idsOf(tokens));
      engine.generate(
          new Generation(continued, task.answerTokens() / 2, samplingOf(task), CACHE_KEY),
          List.of(),
          tokens::add);
    }
    return traceOf(prompt, tokens);
  }

  private Sampling samplingOf(Task task) {
    return Sampling.of(codec.prompt(task.call()), task.call().nonce(), Sampler.VLLM_GPU);
  }

  private static Trace traceOf(int prompt, List<Generation.Token> tokens) {
    return new Trace(prompt, idsOf(tokens), tokens.stream().map(Generation.Token::top).toList());
  }

  private static int[] idsOf(List<Generation.Token> tokens) {
    return tokens.stream().mapToInt(Generation.Token::id).toArray();
  }

  private Trace evaluate(TokenEngine engine, Trace given, PassPrecision precision) {
    EnginePrompt prompt = codec.enginePrompt(tasks.get(given.prompt()).call());
    List<TokenEngine.Row> rows =
        engine.model().isReference()
            ? engine.evaluate(prompt, given.answer(), Prediction.TOKENS, precision)
            : engine.prefill(prompt, given.answer(), Prediction.TOKENS, false);
    return new Trace(
        given.prompt(), given.answer(), rows.stream().map(TokenEngine.Row::top).toList());
  }

  private Run onVllm(
      EngineSetup setup, String input, int contextTokens, Function<TokenEngine, List<Trace>> work) {
    return kept(
        List.of(setup, options.program(), options.engineArguments(), input),
        () -> {
          Map<String, Path> checkpoint = files.get();
          progress.accept("Calibrating: starting vLLM with " + setup.name());
          try (VllmProcess server = setup.start(options, checkpoint, folder, contextTokens)) {
            ChatServing.Vllm address = ChatServing.Vllm.at(server.url());
            TokenEngine engine = new TokenEngine(address, "");
            EngineCapacity capacity = EngineCapacity.read(address, "");
            if (contextTokens != AUTO_CONTEXT) {
              progress.accept("Calibrating: running " + tasks.size() + " prompts");
            }
            return Run.timed(setup, engine, Optional.of(capacity), work);
          }
        });
  }

  /** The engine needs room for one more token than it evaluates. */
  private int contextTokens() {
    int longest =
        tasks.stream()
            .mapToInt(task -> promptTokens(task) + task.answerTokens() + 1)
            .max()
            .orElse(0);
    return Math.min(Math.max(CONTEXT_TOKENS, longest), model.manifest().contextTokens());
  }

  private <T> T onReference(EngineSetup setup, Function<TokenEngine, T> work) {
    Path checkpoint = setup.stage(files.get(), folder);
    try (ReferenceServer server =
        new ReferenceServer(checkpoint, ReferenceOptions.DEFAULT, VllmProcess.ANY_PORT, progress)) {
      progress.accept(
          "Calibrating: the reference server has "
              + (setup.equals(EngineSetup.PUBLISHED) ? "the published weights" : setup.name()));
      return work.apply(new TokenEngine(ChatServing.Vllm.at(server.url()), ""));
    }
  }

  private Run kept(List<?> inputs, Supplier<Run> measure) {
    List<String> prompts =
        tasks.stream().map(task -> Hashes.sha256Hex(task.call().body())).toList();
    String key = List.of(ManifestJson.hash(model.manifest()), prompts, inputs).toString();
    Path kept = folder.resolve(Hashes.sha256Hex(key.getBytes(UTF_8)) + ".json");
    try {
      if (!Files.exists(kept)) {
        AtomicWriter.CACHE.write(kept, JsonMapper.shared().writeValueAsBytes(measure.get()));
        CacheFiles.deleteTree(folder.resolve("model"));
      }
      return JsonMapper.shared().readValue(kept, Run.class);
    } catch (IOException | JacksonException e) {
      throw new ModelException("The calibration cannot use " + kept + ": " + e.getMessage(), e);
    }
  }
}
