package network.assay.oracle.models.llama;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * An installation of llama.cpp. All three files come from the same build.
 *
 * @param server llama-server
 * @param quantize llama-quantize
 * @param library libllama
 */
public record LlamaInstallation(Path server, Path quantize, Path library) {
  /** The oldest supported build, which is conda-forge's. */
  public static final int BUILD = 9222;

  private static final AtomicBoolean INSTALLER_RAN = new AtomicBoolean();

  /**
   * Searches {@code ASSAY_LLAMA_HOME}, then the pinned build in {@code ~/.cache/assay/llama.cpp},
   * then the PATH.
   */
  public static Optional<LlamaInstallation> find() {
    return find(System.getenv());
  }

  static Optional<LlamaInstallation> find(Map<String, String> environment) {
    Optional<String> home = CacheFiles.variable(environment, "ASSAY_LLAMA_HOME");
    // An explicit choice never falls back to another build.
    Stream<Path> folders =
        home.isPresent()
            ? Stream.of(Path.of(home.get(), "bin"), Path.of(home.get()))
            : Stream.concat(
                Stream.of(defaultHome(environment).resolve("bin")),
                Pattern.compile(File.pathSeparator)
                    .splitAsStream(environment.getOrDefault("PATH", ""))
                    .filter(folder -> !folder.isEmpty())
                    .map(Path::of));
    return folders.flatMap(folder -> inFolder(folder).stream()).findFirst();
  }

  /** The installation in a folder. */
  public static LlamaInstallation at(Path home) {
    return find(Map.of("ASSAY_LLAMA_HOME", home.toString()))
        .orElseThrow(() ->
            new ModelException(home + " does not hold llama-server, llama-quantize and libllama."));
  }

  /** The launcher names its installer for the services, which need it only for a chat model. */
  private static synchronized Optional<LlamaInstallation> install() {
    Optional<String> script = CacheFiles.variable(System.getenv(), "ASSAY_LLAMA_INSTALLER");
    try {
      if (script.isPresent()) {
        new ProcessBuilder(script.get(), "official").inheritIO().start().waitFor();
      }
    } catch (IOException e) {
      throw new ModelException("The installer of llama.cpp did not start: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return find();
  }

  /** Like {@link #find()}, but installs llama.cpp where it may, or fails with instructions. */
  public static LlamaInstallation require() {
    // A build on the PATH changes with each upgrade of the system, so the installer gets one chance
    // to replace it.
    return (INSTALLER_RAN.getAndSet(true) ? find().or(LlamaInstallation::install) : install())
        .orElseThrow(() ->
            new ModelException(
                ("llama.cpp (llama-server, llama-quantize and libllama) was not found%s. Install it with"
                        + " \"micromamba create -y -p %s -c conda-forge llama.cpp=%d\", or set ASSAY_LLAMA_HOME to an installation.")
                    .formatted(
                        CacheFiles.variable(System.getenv(), "ASSAY_LLAMA_HOME")
                            .map(home -> " in ASSAY_LLAMA_HOME, " + home)
                            .orElse(""),
                        defaultHome(System.getenv()),
                        BUILD)));
  }

  private static Path defaultHome(Map<String, String> environment) {
    return CacheFiles.cacheHome(environment).resolve("assay/llama.cpp");
  }

  private static Optional<LlamaInstallation> inFolder(Path folder) {
    Path server;
    try {
      server = folder.resolve("llama-server").toRealPath();
    } catch (IOException absent) {
      return Optional.empty();
    }
    Path quantize = server.resolveSibling("llama-quantize");
    if (!Files.isExecutable(server) || !Files.isExecutable(quantize)) {
      return Optional.empty();
    }
    return Stream.of("", "../lib/", "../lib64/")
        .map(lib -> server.resolveSibling(lib + System.mapLibraryName("llama")).normalize())
        .filter(Files::isRegularFile)
        .findFirst()
        .map(library -> new LlamaInstallation(server, quantize, library));
  }
}
