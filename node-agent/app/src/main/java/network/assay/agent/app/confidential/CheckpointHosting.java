package network.assay.agent.app.confidential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.service.ConfigProblem;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The section {@code tee.checkpoints}: the agent starts vLLM itself for each checkpoint without a
 * {@code vllm} entry.
 *
 * @param folder for the checked copy of the weights, on tmpfs
 * @param program takes the arguments of {@code vllm}
 */
public record CheckpointHosting(Path folder, @DefaultValue("vllm") String program) {
  /** Encryption alone would still let the host corrupt or replay a disk's blocks. */
  public void requireInMemory() {
    try {
      String type = Files.getFileStore(Files.createDirectories(folder)).type();
      if (!type.equals("tmpfs")) {
        throw new ConfigProblem(
            "tee.checkpoints: The host could change weights in %s (%s). Put that folder on tmpfs."
                .formatted(folder, type));
      }
    } catch (IOException e) {
      throw new ConfigProblem("tee.checkpoints: Cannot use " + folder + ": " + e, e);
    }
  }
}
