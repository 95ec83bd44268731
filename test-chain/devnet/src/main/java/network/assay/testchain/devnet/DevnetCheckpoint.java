package network.assay.testchain.devnet;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.listing.CheckpointListing;
import network.assay.oracle.models.listing.EngineSetup;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.models.listing.PublishedFiles;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.VllmProcess;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A checkpoint on a development network. One vLLM server stands in for those of all its roles. */
public record DevnetCheckpoint(Manifest manifest, VllmProcess engine) implements AutoCloseable {
  static final int CONTEXT_TOKENS = 8_192;

  /**
   * Uses the vLLM on the PATH or in {@code ASSAY_VLLM}, and otherwise installs a build for the CPU.
   */
  public static ListingOptions options() {
    ListingOptions usual = ListingOptions.defaults();
    return usual.program().isPresent() ? usual : usual.running(cpuProgram());
  }

  /** Calibrates a model as a checkpoint for text, which a reference server can audit. */
  public static Manifest withRatios(String source, Progress progress) {
    CheckpointListing listing = ModelStore.defaults().checkpoints();
    try {
      boolean readsImages =
          PublishedFiles.of(listing.hub(), source, progress::say)
              .config()
              .json()
              .has("vision_config");
      Manifest manifest =
          listing
              .calibrate(source, readsImages ? options().forTextOnly() : options(), progress::say)
              .manifest();
      if (RatioLimits.of(manifest).isEmpty()) {
        throw new DevnetException("The calibration of " + source + " has no ratio limits.");
      }
      return manifest;
    } catch (ModelException e) {
      throw new DevnetException(String.valueOf(e.getMessage()), e);
    }
  }

  /** A CPU without BF16 instructions is eight times as fast in 32 bits. */
  public static EngineSetup fastestSetup() {
    return ListingOptions.installedProgram().isPresent()
        ? EngineSetup.PUBLISHED
        : EngineSetup.FLOAT32;
  }

  private static Path cpuProgram() {
    Path home = AssayHome.find();
    return Stream.of("node-agent/engines", "libexec")
        .map(folder -> home.resolve(folder).resolve("vllm-cpu.sh"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() ->
            new DevnetException(
                "A checkpoint needs vLLM. Put vllm on the PATH, or name it in ASSAY_VLLM."));
  }

  /** Starts an engine with the manifest's weights, or with a changed copy in the folder. */
  public static DevnetCheckpoint start(
      Manifest manifest, EngineSetup setup, Path folder, Progress progress) {
    Hub hub = new Hub(System.getenv());
    Map<String, Path> files =
        PublishedFiles.of(
                hub,
                manifest.source().repository() + "@" + manifest.source().revision(),
                progress::say)
            .download(hub, progress::say);
    progress.say("Starting vLLM for %s with %s.".formatted(manifest.name(), setup.name()));
    return new DevnetCheckpoint(
        manifest,
        setup.start(
            manifest.modelKind().readsImages() ? options() : options().forTextOnly(),
            files,
            folder,
            Math.min(CONTEXT_TOKENS, manifest.contextTokens())));
  }

  public ChatServing.Vllm server() {
    return ChatServing.Vllm.at(engine.url());
  }

  /** Lets every oracle of a prepared network audit the model with this engine. */
  public void attachToOracles(Devnet devnet) {
    IntStream.range(0, devnet.oracleCount())
        .forEach(index -> attachToOracle(devnet, index, engine.url()));
  }

  /** Lets one oracle audit the model with a running server. */
  public void attachToOracle(Devnet devnet, int index, String url) {
    add(devnet.layout().oracleConfig(index), "vllm", Map.of("name", manifest.name(), "url", url));
  }

  /** Lets one oracle start its own reference server for the model. */
  public void nameToOracle(Devnet devnet, int index) {
    add(devnet.layout().oracleConfig(index), "models", manifest.name());
  }

  /** Lets a provider of a prepared network sell the model from this engine. */
  public void attachToProvider(Devnet devnet, String provider) {
    add(
        devnet.layout().agentConfig(provider),
        "models",
        Map.of("name", manifest.name(), "vllm", Map.of("url", engine.url())));
  }

  static void add(Path file, String list, Object entry) {
    JsonNode config = JsonMapper.shared().readTree(file);
    config.withObjectProperty("inference").withArrayProperty(list).addPOJO(entry);
    JsonMapper.shared().writeValue(file, config);
  }

  @Override
  public void close() {
    engine.close();
  }
}
