package network.assay.contracts.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.cli.config.DurableFile;
import network.assay.contracts.cli.explorer.ContractSource;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.deploy.ReportsArguments;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Builds the compiler's standard JSON input, which Sourcify and Etherscan need to verify a
 * contract, from Forge's artifacts and this checkout's sources. Each source must match the hash
 * that the compiler recorded, so an edited checkout is rejected.
 *
 * <p>See Solidity's documentation, "Compiler Input and Output JSON Description" and "Contract
 * Metadata".
 */
final class VerificationInputs {
  private static final long FILE_BYTES_MAX = 32 << 20;

  private final Path contracts;

  /** Reads from {@code contracts}, the folder with foundry.toml, the sources and out/. */
  VerificationInputs(Path contracts) {
    this.contracts = contracts;
  }

  /** Returns an instance for the checkout at assay.home, or empty if Forge has not built it. */
  static Optional<VerificationInputs> ofCheckout() {
    return Optional.ofNullable(System.getProperty("assay.home"))
        .map(home -> Path.of(home, "contracts"))
        .filter(contracts -> Files.isDirectory(contracts.resolve("out")))
        .map(VerificationInputs::new);
  }

  /** Writes one input file per contract, and returns the paths by contract name. */
  Map<String, Path> write(Deployment deployment, Path folder) {
    Map<String, Path> written = new LinkedHashMap<>();
    for (Map.Entry<String, Deployment.Contract> each : deployment.contracts().entrySet()) {
      String name = each.getKey();
      // Skip a TeamDollar from an older release: its code differs from this checkout's.
      if (name.equals("TeamDollar") && !isSameCode(artifact(name), each.getValue())) {
        continue;
      }
      Path file = folder.resolve(name + ".standard.json");
      DurableFile.write(file, input(name, each.getValue()).getBytes(StandardCharsets.UTF_8));
      written.put(name, file);
    }
    return written;
  }

  String input(String name, Deployment.Contract deployed) {
    return source(name, deployed).standardJson();
  }

  /**
   * Collects the data that a block explorer needs to verify one contract's source.
   *
   * @param name the name in the deployment file, prefixed "Previous" if an upgrade replaced it
   */
  ContractSource source(String name, Deployment.Contract deployed) {
    String own = Deployment.sourceName(name);
    JsonNode artifact = artifact(own);
    if (!isSameCode(artifact, deployed)) {
      throw new ConfigProblem(
          own
              + " in contracts/out differs from the deployed contract. Build the sources that it was deployed from.");
    }
    JsonNode metadata = artifact.path("metadata");
    String path = metadata.at("/settings/compilationTarget").propertyNames().iterator().next();
    return new ContractSource(
        name,
        deployed.address(),
        path + ":" + own,
        metadata.at("/compiler/version").asString(),
        standardJson(metadata),
        ReportsArguments.of(deployed));
  }

  private String standardJson(JsonNode metadata) {
    Map<String, Object> sources = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> source : metadata.path("sources").properties()) {
      sources.put(source.getKey(), Map.of("content", content(source.getKey(), source.getValue())));
    }
    Map<String, Object> settings = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> setting : metadata.path("settings").properties()) {
      if (!setting.getKey().equals("compilationTarget")) {
        settings.put(setting.getKey(), setting.getValue());
      }
    }
    List<String> wanted =
        List.of("abi", "evm.bytecode.object", "evm.deployedBytecode.object", "metadata");
    settings.put("outputSelection", Map.of("*", Map.of("*", wanted)));
    Map<String, Object> input = new LinkedHashMap<>();
    input.put("language", metadata.path("language").asString());
    input.put("sources", sources);
    input.put("settings", settings);
    return Json.write(input);
  }

  private JsonNode artifact(String name) {
    return read(contracts.resolve("out").resolve(name + ".sol").resolve(name + ".json"));
  }

  /** Whether the artifact and constructor arguments match the deployed contract's init code. */
  private static boolean isSameCode(JsonNode artifact, Deployment.Contract deployed) {
    String code = artifact.path("bytecode").path("object").asString();
    String arguments = ReportsArguments.of(deployed).substring(2);
    return Keccak.hash(Hex.decode(code + arguments, 1 << 17)).equals(deployed.initCodeHash());
  }

  private String content(String path, JsonNode recorded) {
    try {
      Path file = contracts.resolve(path).normalize();
      if (!file.startsWith(contracts.normalize())) {
        throw new ConfigProblem("The artifact names a source outside contracts/: " + path);
      }
      String text = Files.readString(file);
      String got = Keccak.hashUtf8(text).hex();
      String want = recorded.path("keccak256").asString();
      if (!got.equals(want)) {
        throw new ConfigProblem(
            "contracts/%s was changed since it was compiled: its hash is %s instead of %s."
                .formatted(path, got, want));
      }
      return text;
    } catch (IOException e) {
      throw new ConfigProblem(
          "Cannot read the source contracts/%s: %s".formatted(path, e.getMessage()), e);
    }
  }

  private static JsonNode read(Path file) {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new ConfigProblem("The artifact exceeds the limit of 32 MiB: " + file);
      }
      return JsonMapper.shared().readTree(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new ConfigProblem(
          "The artifact "
              + file
              + " is missing. Build the contracts with ./assay test, or npm run build in contracts/.",
          e);
    }
  }
}
