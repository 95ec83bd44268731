package network.assay.agent.app;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.InputFile;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.OutputRule;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.RunOptions;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.content.ContentHasher;
import network.assay.contracts.service.config.ConfigLoader;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The JSON file that describes a container for {@code assay agent try}. Its inputs are local files,
 * whose paths are relative to the JSON file.
 *
 * @param folder ignored; files written for 0.1.0 may contain it
 */
@ConfigurationProperties("assay.try")
record TrySpec(
    String image,
    Optional<String> imageName,
    List<String> argv,
    Optional<Map<String, String>> env,
    @DefaultValue List<In> inputs,
    @DefaultValue List<OutputRule> outputs,
    ContainerLimits limits,
    Optional<List<String>> egress,
    @DefaultValue List<String> devices,
    Optional<String> folder) {
  static final long IMAGE_BYTES_MAX = 64L << 30;

  record In(String path, Path file) {}

  static TrySpec load(Path file) {
    return ConfigLoader.load(file, Map.of(), TrySpec.class, ConfigLoader.folderOf(file));
  }

  /** Builds the container's specification, reading each input to compute its content root. */
  ContainerSpec container(RunId run) throws IOException {
    List<InputFile> in = new ArrayList<>();
    for (In one : inputs) {
      ContentHasher hasher = new ContentHasher();
      try (InputStream content = Files.newInputStream(one.file())) {
        long _ = content.transferTo(hasher);
      }
      in.add(new InputFile(one.path(), hasher.length(), hasher.root()));
    }
    return new ContainerSpec(
            run,
            new ImageDigest(image),
            imageName,
            argv,
            new TreeMap<>(env.orElse(Map.of())),
            in,
            outputs,
            limits,
            egress.<NetworkRule>map(NetworkRule.Egress::new).orElse(new NetworkRule.None()),
            devices)
        .withOptions(RunOptions.NONE.sizingThreads(true));
  }

  InputStream open(InputFile wanted) throws IOException {
    for (In one : inputs) {
      if (one.path().equals(wanted.path())) {
        return Files.newInputStream(one.file());
      }
    }
    throw new IOException("The input " + wanted.path() + " is missing.");
  }

  /** The outcome as printed by {@code --json}. Unknown values are absent. */
  record Shown(
      String sandbox,
      EndReason reason,
      OptionalInt exitCode,
      String detail,
      OptionalLong cpuNs,
      OptionalLong memoryPeakBytes,
      OptionalLong ioBytes,
      long wallMs,
      List<OutputFile> outputs,
      long logBytes,
      boolean logCut,
      Bytes32 logRoot,
      String logEnd) {
    static Shown of(String sandbox, ContainerOutcome outcome, String logEnd) {
      return new Shown(
          sandbox,
          outcome.reason(),
          outcome.exitCode(),
          outcome.detail(),
          outcome.counters().cpuNs(),
          outcome.counters().memoryPeakBytes(),
          outcome.counters().ioBytes(),
          outcome.wallMs(),
          outcome.outputs(),
          outcome.log().bytes(),
          outcome.log().cut(),
          outcome.log().root(),
          logEnd);
    }
  }
}
