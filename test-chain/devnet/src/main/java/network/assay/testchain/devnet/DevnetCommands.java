package network.assay.testchain.devnet;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands {@code assay devnet up|status|down}, which manage a local development network. */
@Command(
    name = "devnet",
    subcommands = InstallBesuCommand.class,
    mixinStandardHelpOptions = true,
    description = "Manage a development network that keeps running and has a funded wallet.")
final class DevnetCommands implements Runnable {
  private static final String IMAGES =
      "Also sell containers, with the OCI layouts in this folder (docs/examples/image.sh makes one). "
          + "Needs root, and podman or bubblewrap.";

  @Spec private CommandSpec spec = CommandSpec.create();

  /** The option that selects the network's folder. */
  static final class Where {
    @Option(
        names = "--folder",
        paramLabel = "FOLDER",
        description =
            "The network's folder. Default: .assay/devnet in a checkout, or else ~/.local/state/assay/devnet.")
    private @Nullable Path folder;

    Path path() {
      Path chosen = folder;
      return (chosen == null ? AssayHome.state().resolve("devnet") : chosen).toAbsolutePath();
    }
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "A subcommand is missing: up, status or down.");
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  @Command(
      name = "up",
      mixinStandardHelpOptions = true,
      description = "Start the network in the background and wait until it is ready.")
  int up(
      @Mixin Where where,
      @Option(
              names = "--chain",
              paramLabel = "KIND",
              defaultValue = "anvil",
              description = "Chain to run: anvil, besu or hardhat. Default: ${DEFAULT-VALUE}.")
          String chain,
      @Option(names = "--images", paramLabel = "FOLDER", description = IMAGES)
          @Nullable Path images,
      @Option(
              names = "--services",
              description =
                  "Also run services at HTTPS addresses, with a local authority. Needs --images and Caddy.")
          boolean services,
      @Option(
              names = "--clusters",
              description =
                  "Also rent out clusters. Rentals then do not reach the internet. Needs --images and Nebula.")
          boolean clusters,
      @Option(
              names = "--simulated-tee",
              description = "Let one provider sell grade attested, with a TEE that proves nothing.")
          boolean simulatedTee,
      @Option(
              names = "--programs",
              description =
                  "Also sell fine-tuning and rendering. The first run builds their images. Needs root.")
          boolean programs,
      @Option(
              names = "--fine-tuning",
              description =
                  "Also sell fine-tuning of the default model and of --model, without rendering. Needs root.")
          boolean fineTuning,
      @Option(
              names = "--model",
              paramLabel = "NAME",
              description =
                  "Also sell this hub model. One that needs vLLM is served on the CPU unless vllm is on the PATH; the first run then installs 12 GB and calibrates it.")
          Optional<String> model,
      @Option(
              names = "--ratios",
              description =
                  "Sell --model as a checkpoint for text, and audit it by the ratio. The oracles share one reference server.")
          boolean ratios,
      @Option(
              names = "--sealed",
              paramLabel = "NAME",
              description =
                  "Also sell this hub model sealed only, on vLLM in a simulated TEE with eight GPUs, which proves nothing. Its name gets the prefix simulated-tee-. The first run installs 12 GB.")
          Optional<String> sealed,
      @Option(names = "--json", description = "Print the result as JSON.") boolean json)
      throws IOException, InterruptedException {
    Path folder = where.path();
    Optional<DevnetState> old = DevnetState.read(folder);
    if (old.flatMap(DevnetState::process).isPresent()) {
      out()
          .println(
              json ? old.get().toJson(true, health(old.get())) : "already up: " + hint(old.get()));
      return 0;
    }
    var _ = TestChain.Kind.parse(chain).requireAvailable();
    if (old.isPresent()) {
      sweep(old.get(), folder);
    }
    if (Files.isDirectory(folder.resolve("keys"))) {
      throw new DevnetException(
          folder
              + " holds the remains of an earlier network, whose chain is gone: './assay devnet down' removes it");
    }
    if (programs || fineTuning) {
      DevnetPrograms.requireTools();
    }
    if (services) {
      requireHost("--services", images, DevnetServices.unfit());
    }
    if (clusters) {
      requireHost("--clusters", images, Sandboxes.clustersUnfit());
    }
    Files.createDirectories(folder);
    List<String> more = new ArrayList<>(List.of("--chain", chain));
    Path sold = images == null && (programs || fineTuning) ? DevnetPrograms.images() : images;
    if (sold != null) {
      new DevnetProviders(folder).requireSandbox(sold);
      more.addAll(List.of("--images", sold.toAbsolutePath().toString()));
    }
    Progress progress = new Progress(spec.commandLine().getErr());
    if (programs) {
      more.addAll(List.of("--program", DevnetPrograms.build("render", progress).toString()));
    }
    if (programs || fineTuning) {
      for (String base :
          Stream.concat(Stream.of(HubModels.CHAT), model.filter(_ -> fineTuning).stream())
              .distinct()
              .toList()) {
        more.addAll(List.of("--program", DevnetPrograms.lora(base, progress).toString()));
      }
    }
    if (services) {
      more.add("--services");
    }
    if (clusters) {
      more.add("--clusters");
    }
    if (sealed.isPresent()) {
      var _ = DevnetSealed.manifest(sealed.get(), progress);
      more.addAll(List.of("--sealed", sealed.get()));
    }
    if (simulatedTee || sealed.isPresent()) {
      more.add("--simulated-tee");
    }
    if (model.isPresent()) {
      // Check the model first, so that a failure does not leave a network behind.
      var _ = manifestOf(model.get(), ratios, progress);
      more.addAll(List.of("--model", model.get(), "--ratios=" + ratios));
    } else if (ratios) {
      throw new DevnetException("--ratios needs --model.");
    }
    Process process = spawn(folder, more);
    ServeProcess.write(folder, process.toHandle());
    DevnetState state =
        new NetworkStart(folder, spec.commandLine().getErr(), InstantSource.system())
            .await(process);
    out()
        .println(
            json
                ? state.toJson(true, health(state))
                : "up: " + hint(state, model.orElse(HubModels.CHAT)));
    sealed.filter(_ -> !json).ifPresent(name -> out().println(DevnetSealed.hint(folder, name)));
    if (clusters && !json) {
      out().println(DevnetClusters.HINT);
    }
    if (services && !json) {
      out().println(DevnetServices.hint(new DevnetLayout(folder)));
    }
    return 0;
  }

  private static void requireHost(String option, @Nullable Path images, Optional<String> unfit) {
    Optional<String> problem = images == null ? Optional.of("add --images FOLDER") : unfit;
    if (problem.isPresent()) {
      throw new DevnetException(option + ": " + problem.get());
    }
  }

  private static String hint(DevnetState state) {
    return hint(state, HubModels.CHAT);
  }

  private static String hint(DevnetState state, String model) {
    String image = ask(state, "/v1/network").path("containerImage").asString("");
    return String.join(
        System.lineSeparator(),
        state.chain() + " at " + state.rpc() + ", coordinator at " + state.coordinator(),
        "  " + state.exports(image),
        "  ./assay run --text README.md --max-price 2",
        ask(state, "/v1/inference/offers").path("offers").isEmpty()
            ? "  No open-weight model is on offer; the bundled models are."
            : "  ./assay proxy --budget 1    # an OpenAI endpoint for "
                + model
                + "; or open "
                + state.coordinator()
                + "/chat");
  }

  private Process spawn(Path folder, List<String> more) throws IOException {
    List<String> command = new ArrayList<>(JavaCommand.same());
    if (more.contains("--images")) {
      // Without the optimising compiler, hashing and encrypting large files is many times slower.
      command.add("-XX:TieredStopAtLevel=4");
    }
    command.addAll(
        List.of(DevnetCommand.class.getName(), "devnet", "serve", "--folder", folder.toString()));
    command.addAll(more);
    return new ProcessBuilder(command)
        .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve(NetworkStart.LOG).toFile())
        .start();
  }

  @Command(
      name = "serve",
      hidden = true,
      mixinStandardHelpOptions = true,
      description =
          "Run the network in the foreground. This is the internal command that 'up' starts.")
  int serve(
      @Mixin Where where,
      @Option(names = "--chain", defaultValue = "anvil") String chain,
      @Option(names = "--images") @Nullable Path images,
      @Option(names = "--services") boolean services,
      @Option(names = "--clusters") boolean clusters,
      @Option(names = "--simulated-tee") boolean simulatedTee,
      @Option(names = "--program") @Nullable List<Path> programs,
      @Option(names = "--model") Optional<String> model,
      @Option(names = "--sealed") Optional<String> sealed,
      @Option(names = "--ratios") boolean ratios)
      throws Exception {
    Path folder = where.path();
    DevnetLogging.to(new DevnetLayout(folder).log());
    Progress progress = new Progress(spec.commandLine().getErr());
    List<ProviderSetup> providers =
        new ArrayList<>(
            new DevnetProviders(folder).setups(Optional.ofNullable(images), simulatedTee));
    sealed.ifPresent(_ -> providers.add(DevnetSealed.provider()));
    CountDownLatch stop = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              stop.countDown();
              try {
                var _ = stopped.await(60, TimeUnit.SECONDS);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            }));
    var imports =
        Stream.of(HubModels.CHAT, HubModels.SMALL_EMBEDDINGS)
            .map(name -> HubModels.ifAvailable(name, progress))
            .toList();
    TestChain.Kind kind = TestChain.Kind.parse(chain);
    Optional<Manifest> chosen = model.map(name -> manifestOf(name, ratios, progress));
    Optional<Manifest> inTee = sealed.map(name -> DevnetSealed.manifest(name, progress));
    try (DevnetCheckpoint checkpoint =
            chosen
                .filter(each -> each.modelKind().needsOwnEngine())
                .map(manifest ->
                    DevnetCheckpoint.start(
                        manifest,
                        DevnetCheckpoint.fastestSetup(),
                        folder.resolve(NetworkStart.ENGINE_FOLDER),
                        progress))
                .orElse(null);
        Devnet devnet =
            Devnet.prepare(
                kind,
                folder,
                providers,
                progress,
                programs == null
                    ? MarketParams.development()
                    : MarketParams.development().liableFor(DevnetPrograms.LIABILITY_WINDOW_S),
                ShortCalendar.MINUTES::applyTo);
        var _ = programs == null ? null : DevnetPrograms.start(devnet, programs)) {
      if (checkpoint != null) {
        devnet.shareAuditors();
        if (ratios) {
          IntStream.range(0, devnet.oracleCount())
              .forEach(index -> checkpoint.nameToOracle(devnet, index));
        } else {
          checkpoint.attachToOracles(devnet);
        }
        checkpoint.attachToProvider(devnet, "one");
      }
      if (inTee.isPresent()) {
        DevnetSealed.configure(devnet, inTee.get());
      }
      if (services) {
        DevnetServices.enable(devnet, DevnetServices.settings());
      }
      if (clusters) {
        // 'devnet down' removes this NAT network.
        NatNetwork _ = DevnetClusters.enable(devnet, folder);
      }
      devnet.startRoles(true);
      devnet.sendGasMoney(devnet.consumer().address());
      if (imports.stream().anyMatch(each -> !each.isDone())) {
        progress.say(
            "Waiting for the models to be downloaded and converted. Only the first start does this.");
      }
      List<Manifest> defaults =
          imports.stream().flatMap(each -> each.join().stream()).map(LocalModel::manifest).toList();
      offerModels(devnet, defaults, chosen, progress);
      if (inTee.isPresent()) {
        DevnetSealed.offer(devnet, inTee.get(), progress);
      }
      DevnetState.of(devnet).write(folder);
      progress.say("ready");
      stop.await();
    } finally {
      Files.deleteIfExists(DevnetState.file(folder));
      stopped.countDown();
    }
    return 0;
  }

  /**
   * Registers the models on chain, and waits until a provider offers them. If a default model is
   * not offered, the network starts without it.
   */
  private static void offerModels(
      Devnet devnet, List<Manifest> defaults, Optional<Manifest> chosen, Progress progress)
      throws IOException {
    defaults.forEach(devnet::list);
    chosen.ifPresent(devnet::list);
    try (InferenceClient client = devnet.inferenceClient("readiness").open()) {
      chosen.ifPresent(model -> devnet.awaitTokenOffer(client, "one", model.name()));
      for (Manifest model : defaults) {
        try {
          devnet.awaitTokenOffer(client, "one", model.name());
        } catch (DevnetException e) {
          progress.say("The network starts without " + model.name() + ". " + e.getMessage());
        }
      }
    }
  }

  @Command(
      name = "status",
      mixinStandardHelpOptions = true,
      description =
          "Show whether the network is running, and its addresses. Exits with 0 if it is, "
              + "and 1 otherwise.")
  int status(
      @Mixin Where where,
      @Option(names = "--json", description = "Print the result as JSON.") boolean json) {
    Optional<DevnetState> state = DevnetState.read(where.path());
    if (state.isEmpty()) {
      out().println(json ? "{\"running\":false}" : "not up; start it with ./assay devnet up");
      return 1;
    }
    boolean running = state.get().process().isPresent();
    String health = running ? health(state.get()) : "DOWN";
    out()
        .println(
            json
                ? state.get().toJson(running, health)
                : (running
                    ? "up, " + health + ": " + hint(state.get())
                    : "not up: its process is gone; run ./assay devnet down to clean up"));
    return running && health.equals("UP") ? 0 : 1;
  }

  /** Returns the health level that the coordinator reports, or UNKNOWN without a response. */
  private static String health(DevnetState state) {
    return ask(state, "/v1/health").path("level").asString("UNKNOWN");
  }

  /** Returns the coordinator's JSON response, or an empty object if the request fails. */
  private static JsonNode ask(DevnetState state, String path) {
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> answer =
          http.send(
              HttpRequest.newBuilder(URI.create(state.coordinator() + path))
                  .timeout(Duration.ofSeconds(20))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      return JsonMapper.shared().readTree(answer.body());
    } catch (IOException | JacksonException e) {
      return JsonMapper.shared().createObjectNode();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return JsonMapper.shared().createObjectNode();
    }
  }

  @Command(
      name = "down",
      mixinStandardHelpOptions = true,
      description = "Stop the network and delete its folder, including its chain and keys.")
  int down(@Mixin Where where) throws Exception {
    Path folder = where.path();
    Optional<DevnetState> state = DevnetState.read(folder);
    if (state.isPresent()) {
      sweep(state.get(), folder);
    }
    Optional<ProcessHandle> starting = ServeProcess.find(folder);
    if (starting.isPresent()) {
      spec.commandLine()
          .getErr()
          .println("Stopping a network that was still starting. This can take a minute.");
      List<ProcessHandle> children = starting.get().descendants().toList();
      end(starting.get());
      children.forEach(DevnetCommands::end);
      endDatabases(folder);
    }
    if (Files.isDirectory(folder.resolve("keys"))) {
      new DevnetProviders(folder).removeContainers();
      remove(folder);
      spec.commandLine().getErr().println("Deleted " + folder + ", with its chain and keys.");
    }
    out().println(state.isPresent() || starting.isPresent() ? "down" : "was not up");
    return 0;
  }

  /**
   * Stops only this network's processes, identified by pid and start time or by their command line.
   */
  private static void sweep(DevnetState state, Path folder) {
    state.process().ifPresent(p -> end(p));
    state.chainProcess().ifPresent(p -> end(p));
    endDatabases(folder);
    try {
      Files.deleteIfExists(DevnetState.file(folder));
    } catch (IOException e) {
      throw new DevnetException("cannot remove " + DevnetState.file(folder), e);
    }
  }

  private static void endDatabases(Path folder) {
    ProcessHandle.allProcesses()
        .filter(p -> p.pid() != ProcessHandle.current().pid())
        .filter(p ->
            p.info()
                .commandLine()
                .filter(c -> c.contains("postgres") && c.contains(folder + "/"))
                .isPresent())
        .forEach(p -> end(p));
  }

  private static void end(ProcessHandle process) {
    var _ = process.destroy();
    try {
      var _ = process.onExit().get(60, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      var _ = process.destroyForcibly();
    }
  }

  private static void remove(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (DirectoryNotEmptyException e) {
      throw new DevnetException(
          "A process still writes to " + e.getFile() + ". Stop it, and delete " + folder + ".", e);
    }
  }

  private static Manifest manifestOf(String model, boolean ratios, Progress progress) {
    if (ratios && model.equals(HubModels.CHAT)) {
      throw new DevnetException(
          "Every development network sells "
              + model
              + " on llama.cpp. Choose another model for --ratios.");
    }
    return ratios
        ? DevnetCheckpoint.withRatios(model, progress)
        : HubModels.manifest(model, progress);
  }
}
