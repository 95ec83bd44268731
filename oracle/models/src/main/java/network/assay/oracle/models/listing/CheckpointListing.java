package network.assay.oracle.models.listing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.manifest.SealedServing;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.RendererServer;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.wire.SavedFile;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Makes and checks the manifests of checkpoints. Threads and processes may share its folder. */
public record CheckpointListing(Hub hub, Path folder) {
  private static final Duration RENDER_TIMEOUT = Duration.ofMinutes(10);
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final int REPORT_BYTES_MAX = 1 << 20;

  /** The result of {@code assay models calibrate}. */
  public record Report(Manifest manifest, Calibration calibration) {
    public ObjectNode toJson() {
      ObjectNode json =
          JSON.createObjectNode()
              .put("assay", AssayVersion.NUMBER)
              .put("band", manifest.band(Manifest.DISTANCE));
      suggestedSurcharge().ifPresent(percent -> json.put("suggestedSurchargePercent", percent));
      return json.set("calibration", JSON.valueToTree(calibration))
          .put("manifest", new String(ManifestJson.write(manifest), UTF_8));
    }

    /** In percent. Empty if the calibration measured no times. */
    public Optional<Integer> suggestedSurcharge() {
      return calibration.rerunFactor().map(AuditCost::ofReruns).map(AuditCost::surchargePercent);
    }

    /** With the runs in another machine's report for the same files. */
    public Report merged(Report other) {
      if (!manifest.source().equals(other.manifest.source())
          || !manifest.files().equals(other.manifest.files())) {
        throw new ModelException(
            "The two calibrations are for different files: %s and %s. Name the same model and revision on both machines."
                .formatted(describe(manifest), describe(other.manifest)));
      }
      if (!manifest.kind().equals(other.manifest.kind())) {
        throw new ModelException("Only one of the two calibrations was made with --text-only.");
      }
      Calibration both = calibration.merged(other.calibration);
      return new Report(both.applyTo(manifest), both);
    }

    private static String describe(Manifest manifest) {
      Manifest.Source source = manifest.source();
      return source.repository().isEmpty()
          ? "a folder"
          : source.repository() + "@" + source.revision();
    }

    public static Report read(Path file) {
      try (InputStream in = Files.newInputStream(file)) {
        JsonNode json = JSON.readTree(SavedFile.content(in.readNBytes(REPORT_BYTES_MAX)));
        return new Report(
            ManifestJson.parse(json.required("manifest").asString().getBytes(UTF_8)),
            JSON.treeToValue(json.required("calibration"), Calibration.class));
      } catch (NoSuchFileException e) {
        throw new ModelException("The calibration " + file + " does not exist.", e);
      } catch (IOException e) {
        throw new ModelException("The calibration " + file + " cannot be read: " + e, e);
      } catch (JacksonException e) {
        throw new ModelException(file + " is not a report of \"./assay models calibrate\".", e);
      }
    }
  }

  /** Whether the hub has a checkpoint with a chat template, or of a known family of chat models. */
  public boolean isChatModel(String source, Consumer<String> progress) {
    return PublishedFiles.find(hub, source, progress)
        .filter(files ->
            !files.templates().isBlank()
                || !CheckpointDraft.of(files, ListingOptions.defaults(), LocalDate.EPOCH)
                    .parsers()
                    .tool()
                    .isEmpty())
        .isPresent();
  }

  /**
   * Calibrates a folder or {@code HUB_ID[@REVISION]}, or returns an earlier result, so that the
   * model keeps its id.
   */
  public Report calibrate(String source, ListingOptions options, Consumer<String> progress) {
    PublishedFiles files = PublishedFiles.of(hub, source, progress);
    Parsers parsers = CheckpointDraft.of(files, options, LocalDate.EPOCH).parsers();
    List<Object> key =
        new ArrayList<>(
            List.of(files.repository(), files.version(), parsers, options.honestSetups()));
    options.contextTokens().ifPresent(key::add);
    key.addAll(Controls.of(hub, files, options, progress).copies().keySet());
    if (options.isTextOnly()) {
      key.add("text only");
    }
    Path own = folderOf(key);
    Path kept = own.resolve("report.json");
    return locked(
        own,
        () -> {
          if (!Files.exists(kept)) {
            // Refuses a format without a control, before anyone rents a server for it.
            var _ = EngineSetup.fewerBits(files.config());
            requireEngine(source, options);
            AtomicWriter.CACHE.write(
                kept,
                JSON.writeValueAsBytes(
                    measure(CheckpointDraft.of(files, options, date(own)), options, own, progress)
                        .toJson()));
          }
          return Report.read(kept);
        });
  }

  /**
   * The manifest of a checkpoint that is sold sealed only. It needs the renderer, but no weights.
   */
  public Manifest sealedOnly(
      String source, ListingOptions options, SealedServing serving, Consumer<String> progress) {
    PublishedFiles files = PublishedFiles.of(hub, source, progress);
    requireDraftHead(files, serving.draftTokens());
    Parsers parsers = CheckpointDraft.of(files, options, LocalDate.EPOCH).parsers();
    Path own = folderOf(List.of(files.repository(), files.version(), parsers, "sealed only"));
    Path kept = own.resolve(options.isTextOnly() ? "manifest.json" : "manifest-images.json");
    return locked(
        own,
        () -> {
          if (!Files.exists(kept)) {
            Manifest manifest = describe(CheckpointDraft.of(files, options, date(own)), progress);
            AtomicWriter.CACHE.write(
                kept,
                ManifestJson.write(
                    manifest.modelKind().readsImages()
                        ? manifest.sealedOnlyWithImages()
                        : manifest.sealedOnly()));
          }
          return ManifestJson.parse(Files.readAllBytes(kept)).withSettings(serving.toSettings());
        });
  }

  /** vLLM would refuse to start, but only after the listing has been paid for. */
  private static void requireDraftHead(PublishedFiles files, int draftTokens) {
    int layers = files.config().draftLayers();
    if (draftTokens > 0 && layers <= 0) {
      throw new ModelException(
          files.name() + " has no head for multi-token prediction. Leave out --draft-tokens.");
    }
    if (draftTokens > layers && layers > 0 && draftTokens % layers != 0) {
      throw new ModelException(
          "%s drafts with %d layers, so --draft-tokens must be at most that, or a multiple of it."
              .formatted(files.name(), layers));
    }
  }

  private static Manifest describe(CheckpointDraft draft, Consumer<String> progress) {
    try (RendererServer server = startRenderer(draft, progress)) {
      return draft.describe(new Renderer(server::url, RENDER_TIMEOUT), progress).manifest();
    }
  }

  /**
   * Fails unless a calibration from another machine is for these files. Needs neither weights nor
   * Python.
   */
  public Manifest adopt(String source, Report report, Consumer<String> progress) {
    Manifest manifest = report.manifest();
    boolean isLocal = manifest.source().repository().isEmpty();
    String pinned =
        isLocal || source.contains("@") ? source : source + "@" + manifest.source().revision();
    if (!manifest.modelKind().isUsedAsPublished()
        || !(isLocal || pinned.startsWith(manifest.source().repository() + "@"))) {
      throw new ModelException(
          "The calibration is for " + manifest.source().repository() + ", not for " + source + ".");
    }
    PublishedFiles.of(hub, pinned, progress).requireListedBy(manifest);
    var _ = CheckpointSettings.of(manifest);
    var _ = ReferenceLogits.of(manifest);
    var _ = RatioLimits.of(manifest).map(_ -> LongSample.of(manifest));
    return manifest;
  }

  /**
   * Calibrates a listed checkpoint again from its pinned weights. A lister could otherwise state a
   * wide band, and sell cheaper weights within it.
   */
  public Reproduction reproduce(
      Manifest listed, ListingOptions options, Consumer<String> progress) {
    return reproduce(
        listed, listed.source().repository() + "@" + listed.source().revision(), options, progress);
  }

  /** The same with the files of this folder or commit. */
  public Reproduction reproduce(
      Manifest listed, String source, ListingOptions options, Consumer<String> progress) {
    if (listed.modelKind().isSealedOnly()) {
      throw new ModelException(listed.name() + " is sold sealed only, so it has no audit limits.");
    }
    requireEngine(source, options);
    PublishedFiles files = PublishedFiles.of(hub, source, progress);
    files.requireListedBy(listed);
    CheckpointSettings settings = CheckpointSettings.of(listed);
    CheckpointDraft draft =
        new CheckpointDraft(
            files,
            new Parsers(settings.toolParser(), settings.reasoningParser()),
            settings.date(),
            settings.renderer(),
            !listed.modelKind().readsImages());
    Controls controls = Controls.of(hub, files, options, progress).toCheck(listed);
    Path own = folderOf(List.of(ManifestJson.id(listed)));
    return locked(
        own,
        () ->
            withRuns(
                draft,
                options,
                own,
                progress,
                (model, runs) ->
                    Reproduction.of(
                        listed,
                        model.manifest(),
                        Calibration.measure(
                            runs, files, options, ContextChoice.toCheck(listed), controls),
                        runs)));
  }

  /**
   * Measures how far a tuned checkpoint's answers to these questions, and to general ones, lie from
   * its base.
   */
  public BaseDistance compare(
      String tuned,
      PublishedFiles base,
      List<String> questions,
      ListingOptions options,
      Consumer<String> progress) {
    PublishedFiles files = PublishedFiles.of(hub, tuned, progress);
    Path own = folderOf(List.of(files.version(), base.version(), questions));
    return locked(
        own,
        () ->
            withRuns(
                CheckpointDraft.of(files, options, date(own)),
                options,
                own,
                progress,
                (_, runs) ->
                    BaseDistance.measure(
                        runs.withQuestions(questions),
                        questions.size(),
                        () -> base.download(hub, progress))));
  }

  private Report measure(
      CheckpointDraft draft, ListingOptions options, Path own, Consumer<String> progress) {
    return withRuns(
        draft,
        options,
        own,
        progress,
        (model, runs) -> {
          Calibration calibration =
              Calibration.measure(
                  runs,
                  draft.files(),
                  options,
                  ContextChoice.LONGEST,
                  Controls.of(hub, draft.files(), options, progress));
          return new Report(calibration.applyTo(model.manifest()), calibration);
        });
  }

  private <T> T withRuns(
      CheckpointDraft draft,
      ListingOptions options,
      Path own,
      Consumer<String> progress,
      BiFunction<LocalModel, CalibrationRuns, T> work) {
    try (RendererServer server = startRenderer(draft, progress)) {
      LocalModel model = draft.describe(new Renderer(server::url, RENDER_TIMEOUT), progress);
      try (RenderingCodec codec =
          new RenderingCodec(model, Optional.empty(), RENDER_TIMEOUT, progress)) {
        return work.apply(
            model,
            new CalibrationRuns(
                model, codec, options, () -> draft.files().download(hub, progress), own, progress));
      }
    }
  }

  /** vLLM's own error would advise a flag that no node accepts. */
  private static RendererServer startRenderer(CheckpointDraft draft, Consumer<String> progress) {
    try {
      return RendererServer.acquire(draft.setup(), Optional.empty(), progress);
    } catch (ModelException e) {
      if (String.valueOf(e.getMessage()).contains("custom code")) {
        throw new ModelException(
            "This checkpoint cannot be listed: vLLM needs the repository's own code for it, which Assay never runs.",
            e);
      }
      throw e;
    }
  }

  private static void requireEngine(String source, ListingOptions options) {
    if (options.program().isEmpty()) {
      throw new ModelException(
          ("A checkpoint is calibrated with vLLM, which is not on the PATH or in ASSAY_VLLM. On a machine that can run the model, use"
                  + " \"./assay models calibrate %s --out report.json\". Then list it from anywhere with --calibration report.json.")
              .formatted(source + options.flags()));
    }
  }

  /** The day on which the calibration first started, so that it can resume on a later one. */
  private static LocalDate date(Path own) throws IOException {
    Path file = own.resolve("date");
    if (!Files.exists(file)) {
      AtomicWriter.CACHE.write(file, LocalDate.now(ZoneOffset.UTC).toString().getBytes(UTF_8));
    }
    return LocalDate.parse(Files.readString(file));
  }

  private Path folderOf(List<?> key) {
    return folder.resolve(Hashes.sha256Hex(key.toString().getBytes(UTF_8)));
  }

  private static <T> T locked(Path own, CacheFiles.Action<T> action) {
    try {
      return CacheFiles.locked(own.resolve("lock"), action);
    } catch (IOException e) {
      throw new ModelException("The calibration cannot use " + own + ": " + e, e);
    }
  }
}
