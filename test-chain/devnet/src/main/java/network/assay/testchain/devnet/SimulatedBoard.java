package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.TelemetrySample;
import network.assay.oracle.verify.fixture.nvidia.TestBoard;
import network.assay.oracle.verify.fixture.nvidia.TestGpu;
import network.assay.oracle.verify.fixture.nvidia.TestRim;

/** Eight Hopper GPUs and their four switches, which sign reports and compute nothing. */
final class SimulatedBoard implements Gpu, DeviceReports {
  private static final long MEMORY_BYTES = 80L << 30;
  private static final Duration COLLATERAL_LIFE = Duration.ofDays(30);

  private final List<TestGpu> gpus =
      IntStream.range(0, 8).mapToObj(number -> TestBoard.hopper(1, number)).toList();
  private final List<TestGpu> switches =
      IntStream.range(0, 4).mapToObj(number -> TestBoard.nvSwitch(1, number)).toList();

  /** The roots of the devices and of their manifests, which follow the host's in a root file. */
  String rootsPem() {
    return new String(gpus.getFirst().root().pem(), US_ASCII)
        + new String(TestRim.of("any").root().pem(), US_ASCII);
  }

  /** Writes the manifests and revocation statuses that verifiers need. */
  void writeCollateral(Path folder, Instant now) throws IOException {
    List<byte[]> items = TestBoard.collateral(gpus, switches, now, now.plus(COLLATERAL_LIFE));
    Files.createDirectories(folder);
    for (int i = 0; i < items.size(); i++) {
      Files.write(folder.resolve("item-" + i), items.get(i));
    }
  }

  @Override
  public List<Gpu.Card> cards() {
    return IntStream.range(0, gpus.size())
        .mapToObj(number ->
            new Gpu.Card(
                "GPU-00000000-0000-0000-0000-00000000000" + number, "Simulated H100", MEMORY_BYTES))
        .toList();
  }

  @Override
  public List<TelemetrySample.Gpu> read() {
    return List.of();
  }

  @Override
  public List<DeviceReports.Report> reports(Bytes32 nonce) {
    return sign(gpus, nonce);
  }

  @Override
  public List<DeviceReports.Report> switchReports(Bytes32 nonce) {
    return sign(switches, nonce);
  }

  /** A simulated device keeps its nonce, so only one thread may ask it. */
  private synchronized List<DeviceReports.Report> sign(List<TestGpu> devices, Bytes32 nonce) {
    return devices.stream()
        .map(device ->
            new DeviceReports.Report(device.nonce(nonce.toArray()).report(), device.chain()))
        .toList();
  }

  @Override
  public void requireProtectedMemory() {
    // These devices have no memory.
  }

  @Override
  public String describe() {
    return "a SIMULATED board of eight GPUs";
  }
}
