package network.assay.contracts.cli.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;

/** A model that the team lists, as {@code assay models prepare --json} prints it. */
public record FirstModel(String name, ModelCalls.Terms terms, String manifest) {
  private static final int OUTPUT_BYTES_MAX = 1 << 18;

  /** Runs the launcher, because converting a model needs libraries that this program lacks. */
  public static FirstModel prepare(String source) {
    ProcessBuilder command =
        new ProcessBuilder(Launcher.program(), "models", "prepare", "--json", "--", source)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    command.environment().remove("ASSAY_NO_BUILD");
    String failure = "The model " + source + " cannot be listed, so nothing was sent. ";
    try {
      Process process = command.start();
      byte[] output;
      try (InputStream in = process.getInputStream()) {
        output = in.readNBytes(OUTPUT_BYTES_MAX);
      }
      if (process.onExit().join().exitValue() != 0) {
        throw new ConfigProblem(failure + new String(output, StandardCharsets.UTF_8).strip());
      }
      return Json.read(output, FirstModel.class, "the prepared model");
    } catch (IOException e) {
      throw new ConfigProblem(failure + e.getMessage(), e);
    }
  }

  public CheckResult list(Deployer deployer, Deployment at) {
    return deployer.listFirst(at, terms, manifest.getBytes(StandardCharsets.UTF_8))
        ? new CheckResult.Accepted("model " + name, "listed as " + terms.id())
        : new CheckResult.Noted(
            "model " + name,
            "this version is not listed, and the network's first day is over; list it with assay governance propose list-model --convert");
  }
}
