package network.assay.coordinator.client.cli.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.JobRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** How many GPUs {@code assay run} orders. */
class GpuCountTest {
  private static final String IMAGE = "a/b@sha256:" + "ab".repeat(32);

  private final StringWriter notes = new StringWriter();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "--gpu=>=24GB, 1",
    "--gpu=h100, 1",
    "--vram-max=48, 1",
    "--compute-capability=8.9, 1",
    "--gpu-confirmed, 1",
    "--gpu=h100 --gpus=2, 2",
    "--gpu=h100 --gpus=0, 0",
    "--reputation-min=500, 0"
  })
  void aCommandGetsTheGpuThatItsOptionsDescribe(String options, int count) {
    assertGpus(request(options, "--image", IMAGE, "--", "python", "train.py"), count);
  }

  @ParameterizedTest
  @CsvSource({
    "--gpu=a100, 1",
    "--gpus=2, 2",
    "--gpus=0, 0",
    "--reputation-min=500, 4",
    "--tee=cpu, 4"
  })
  void onlyACountOfZeroLeavesAFileWithoutItsGpu(String options, int count) throws IOException {
    assertGpus(request(options, fourGpus()), count);
  }

  @Test
  void otherConditionsAddToTheFile() throws IOException {
    var hardware = request("--reputation-min=500 --tee=cpu", fourGpus()).hardware();
    assertThat(hardware.gpuModels()).containsExactly("h100");
    assertThat(hardware.reputationMin()).isEqualTo(500);
    assertThat(hardware.tee()).isEqualTo("cpu");
  }

  @ParameterizedTest
  @CsvSource({"--class=gpu/h100-80gb, true", "--tee=cpu-and-gpu, true", "--gpu=h100, false"})
  void aGpuThatOnlySelectsTheProviderIsPointedOut(String options, boolean warns) {
    var _ = request(options, "--image", IMAGE, "--", "python", "train.py");
    assertThat(notes.toString().contains("Add --gpus 1")).isEqualTo(warns);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--gpus=0", "--gpus=2", "--gpu=a100", "--gpu-confirmed"})
  void anotherGpuKeepsTheFilesTee(String options) throws IOException {
    String file = spec("{models: [h100], count: 4, tee: cpu}");
    assertThat(request(options, file).hardware().tee()).isEqualTo("cpu");
  }

  @Test
  void conditionsThatTheOptionsDropAreNamed() throws IOException {
    var _ = request("--gpus=2", spec("{models: [h100], count: 4, confirmed: true}"));
    assertThat(notes.toString())
        .contains("does not require its model (--gpu) or confirmation (--gpu-confirmed).");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--gpus=0", "--gpus=2 --gpu=h100", "--reputation-min=500"})
  void noConditionIsNamedIfAllStayOrNoGpuIsOrdered(String options) throws IOException {
    var _ = request(options, fourGpus());
    assertThat(notes.toString()).doesNotContain("does not require");
  }

  @Test
  void aCountThatFallsUnaskedIsNamed() throws IOException {
    var _ = request("--gpu=h100", fourGpus());
    assertThat(notes.toString()).contains("does not require its count (--gpus).");
  }

  @Test
  void aFileWithoutACountIsToldToSetItsOwn() throws IOException {
    var _ = request("--reputation-min=500", spec("{count: 0, confirmed: true}"));
    assertThat(notes.toString()).contains("Set resources.gpu.count").doesNotContain("--gpus");
  }

  @ParameterizedTest
  @CsvSource({"--gpus=0, 0", "--gpu=a100 --gpus=0, 1", "--gpus=2, 2", "--tee=cpu, 4"})
  void aRentalsCountReplacesItsFiles(String options, int count) {
    HardwareWish file = hardware("--gpu=h100 --gpus=4").toRentalWish();
    assertThat(hardware(options).toRentalWish(file).cards()).isEqualTo(count);
  }

  private static HardwareOptions hardware(String options) {
    return CommandLine.populateCommand(new HardwareOptions(), options.split(" ", -1));
  }

  @Test
  void embeddingsShareAGpu() throws IOException {
    Path text = Files.writeString(folder.resolve("text"), "words");
    assertThat(request("--gpu=h100", "--text", text.toString()).hardware().cards()).isZero();
  }

  private static void assertGpus(JobRequest request, int count) {
    assertThat(request.hardware().cards()).isEqualTo(count);
    assertThat(request.container().orElseThrow().gpus()).isEqualTo(count);
  }

  private String fourGpus() throws IOException {
    return spec("{models: [h100], count: 4}");
  }

  private String spec(String gpu) throws IOException {
    String spec =
        """
        version: 2
        name: training
        workload: container
        image: %s
        command: [/bin/true]
        resources: {cpu: 1, time: 60s, gpu: %s}
        verification: {grade: accepted}
        price: {max: "200", unit: gpu-second}
        """
            .formatted(IMAGE, gpu);
    return Files.writeString(folder.resolve("spec.yaml"), spec).toString();
  }

  private JobRequest request(String options, String... work) {
    Stream<String> words = Stream.of(("--max-price=1 " + options).split(" ", -1));
    String[] arguments = Stream.concat(words, Stream.of(work)).toArray(String[]::new);
    RequestOptions parsed = new RequestOptions();
    var _ = new CommandLine(parsed).setErr(new PrintWriter(notes, true)).parseArgs(arguments);
    return parsed.toWork(Optional.empty(), Optional::empty, _ -> false, _ -> false).single();
  }
}
