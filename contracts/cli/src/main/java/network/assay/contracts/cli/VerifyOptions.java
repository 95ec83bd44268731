package network.assay.contracts.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import network.assay.contracts.cli.explorer.ContractSource;
import network.assay.contracts.cli.explorer.Etherscan;
import network.assay.contracts.cli.explorer.Explorer;
import network.assay.contracts.cli.explorer.Sourcify;
import network.assay.contracts.cli.explorer.Submissions;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.DeploymentFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code deploy} that publish the contracts' sources on block explorers. */
final class VerifyOptions {
  private static final String KEY_VARIABLE = "ETHERSCAN_API_KEY";
  private static final int KEY_BYTES_MAX = 1_024;
  private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost", "[::1]");

  private enum Service {
    SOURCIFY,
    ETHERSCAN
  }

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--verify",
      paramLabel = "SERVICE",
      split = ",",
      description = "Publish the sources on sourcify, etherscan or both.")
  private List<Service> services = List.of();

  @Option(
      names = "--deployment",
      paramLabel = "FILE",
      description = "With --verify: deploy nothing, and publish this deployment's sources.")
  private @Nullable Path existing;

  @Option(
      names = "--etherscan-key-file",
      paramLabel = "FILE",
      description = "File with the API key. Default: $" + KEY_VARIABLE + ".")
  private @Nullable Path keyFile;

  @Option(
      names = "--etherscan-url",
      paramLabel = "URL",
      defaultValue = "https://api.etherscan.io/v2/api",
      description = "Etherscan's API, or a compatible one. Default: ${DEFAULT-VALUE}.")
  private URI etherscan = URI.create("");

  @Option(
      names = "--sourcify-url",
      paramLabel = "URL",
      defaultValue = "https://sourcify.dev/server",
      description = "Sourcify server. Default: ${DEFAULT-VALUE}.")
  private URI sourcify = URI.create("");

  boolean isForExistingDeployment() {
    return existing != null;
  }

  /** Fails now, and not after the deployment is paid for, if something is missing. */
  void requireUsable() {
    if (!explorers(Map::of).isEmpty()) {
      var _ = inputs();
    }
  }

  /**
   * Publishes the sources of {@code --deployment}, and returns the exit code.
   *
   * @param deploying whether options for deploying were given too
   */
  int runForExisting(boolean deploying, boolean json) {
    if (existing == null || services.isEmpty() || deploying) {
      throw new ParameterException(
          spec.commandLine(), "Use --deployment with --verify, and without --yes or --plan.");
    }
    Deployment deployment = DeploymentFile.read(existing);
    List<CheckResult> results = run(deployment, deployment.contracts().keySet(), Map::of);
    boolean good = results.stream().noneMatch(CheckResult::isBad);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.write(Map.of("good", good, "checks", CheckLines.json(results))));
    } else {
      CheckLines.print(out, results);
    }
    return good ? 0 : 1;
  }

  /** Publishes the named contracts. Does nothing without {@code --verify}. */
  List<CheckResult> run(
      Deployment deployment, Set<String> names, Supplier<Map<Address, String>> creations) {
    List<Explorer> explorers = explorers(creations);
    List<CheckResult> results = new ArrayList<>();
    if (explorers.isEmpty()) {
      return results;
    }
    if (names.isEmpty()) {
      throw new ConfigProblem("The deployment file lists no contracts to verify.");
    }
    VerificationInputs inputs = inputs();
    List<ContractSource> sources = new ArrayList<>();
    for (String name : names) {
      try {
        sources.add(inputs.source(name, Objects.requireNonNull(deployment.contracts().get(name))));
      } catch (ConfigProblem e) {
        results.add(new CheckResult.Inconclusive("source of " + name, "" + e.getMessage()));
      }
    }
    for (Explorer explorer : explorers) {
      results.addAll(Submissions.run(explorer, deployment.chainId(), sources, this::progress));
    }
    return results;
  }

  private void progress(String line) {
    spec.commandLine().getErr().println("  " + line);
  }

  private static VerificationInputs inputs() {
    return VerificationInputs.ofCheckout()
        .orElseThrow(() -> new ConfigProblem("--verify needs a checkout with compiled contracts."));
  }

  private List<Explorer> explorers(Supplier<Map<Address, String>> creations) {
    return services.stream()
        .distinct()
        .<Explorer>map(service ->
            switch (service) {
              case SOURCIFY -> new Sourcify(checked(sourcify, "--sourcify-url"), creations.get());
              case ETHERSCAN -> new Etherscan(checked(etherscan, "--etherscan-url"), key());
            })
        .toList();
  }

  private static URI checked(URI url, String option) {
    String host = url.getHost();
    boolean secure =
        host != null
            && ("https".equals(url.getScheme())
                || ("http".equals(url.getScheme()) && LOOPBACK.contains(host)));
    if (!secure || url.getRawQuery() != null || url.getRawFragment() != null) {
      throw new ConfigProblem(
          option + " must be an https URL without a query, or a local http one.");
    }
    return url;
  }

  private String key() {
    String key =
        (keyFile == null ? System.getenv().getOrDefault(KEY_VARIABLE, "") : read(keyFile)).strip();
    if (!key.matches("[A-Za-z0-9_-]{1,128}")) {
      throw new ConfigProblem(
          "Etherscan needs an API key, alone in $" + KEY_VARIABLE + " or in --etherscan-key-file.");
    }
    return key;
  }

  /** A key is ASCII, so dropping byte order marks and zero bytes reads UTF-8 and UTF-16 alike. */
  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(KEY_BYTES_MAX), ISO_8859_1)
          .replaceAll("^(\\xef\\xbb\\xbf|\\xff\\xfe|\\xfe\\xff)|\\x00", "");
    } catch (IOException e) {
      // The path is left out, in case it is the key itself.
      throw new ConfigProblem("Cannot read the file of --etherscan-key-file.");
    }
  }
}
