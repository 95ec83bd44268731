package network.assay.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.ContainerJob;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobRequestTest {
  @TempDir private Path folder;

  @Test
  void aSmallInputCanBeReplicated() throws IOException {
    assertThat(withInputOf(250_000).replicated(ReplicaWish.of(3)).replicas()).isPresent();
  }

  @Test
  void aLargeInputIsRefusedBeforeAnyReplicaIsOrdered() throws IOException {
    JobRequest request = withInputOf(300_000);

    assertThatThrownBy(() -> request.replicated(ReplicaWish.of(3)))
        .hasMessageContaining("256 KiB")
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("CANNOT_REPLICATE"));
  }

  private JobRequest withInputOf(int bytes) throws IOException {
    Path file = Files.write(folder.resolve("data"), new byte[bytes]);
    ContainerJob job =
        new ContainerJob(
            "sha256:" + "0".repeat(64),
            "",
            List.of("/bin/true"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("result", 1, 100_000)),
            List.of(),
            new ContainerJob.Limits(1_000, 256L << 20, 64, 64L << 20, 1_000, 20_000, 1 << 20));
    return JobRequest.ofContainer(
        job, InputFiles.of(new TreeMap<>(Map.of("data", file))), BigInteger.valueOf(3_000));
  }
}
