package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.testchain.devnet.Progress;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs a Python resource of this package beside the reference server's modules. */
final class ReferenceScript {
  private ReferenceScript() {}

  /** Passes the folder as the first argument, and returns the JSON that the script prints. */
  static JsonNode run(String name, Path folder, Progress progress, String... arguments)
      throws IOException, InterruptedException {
    Path script = Files.createDirectories(folder).resolve(name);
    try (InputStream in = Objects.requireNonNull(ReferenceScript.class.getResourceAsStream(name))) {
      Files.copy(in, script);
    }
    Path python = RendererInstallation.require(progress::say).resolveSibling("python");
    Path output = folder.resolve("output.json");
    ProcessBuilder command =
        new ProcessBuilder(python.toString(), script.toString(), folder.toString())
            .redirectOutput(output.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    command.command().addAll(List.of(arguments));
    command.environment().putAll(ReferenceServer.ENVIRONMENT);
    command.environment().remove("HF_HUB_OFFLINE");
    command.environment().put("TQDM_DISABLE", "1");
    command.environment().put("PYTHONPATH", ReferenceServer.stage().toString());
    if (command.start().waitFor() != 0) {
      throw new IOException(name + " failed.");
    }
    return JsonMapper.shared().readTree(output);
  }
}
