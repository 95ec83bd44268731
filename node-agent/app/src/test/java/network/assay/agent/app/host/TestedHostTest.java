package network.assay.agent.app.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.container.GpuPool;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.TelemetrySample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestedHostTest {
  private static final GpuPool.Card A = new GpuPool.Card("GPU-a", "nvidia.com/gpu=0");
  private static final GpuPool.Card B = new GpuPool.Card("GPU-b", "nvidia.com/gpu=1");
  private static final String ENGINE = "engine";

  /** The engine, features and devices with which a container fails. */
  private final Set<String> broken = new HashSet<>();

  private final List<String> tested = new ArrayList<>();
  private final Set<String> lent = new HashSet<>();
  private final Map<String, Long> usedGib = new HashMap<>();
  private final Map<String, String> ofModels = new HashMap<>();
  private int passingFailures;

  private final GpuUse use =
      new GpuUse(new Driver(), Map.of(), _ -> ofModels, OptionalInt.of(1), () -> Set.copyOf(lent));
  private final TestedHost host =
      new TestedHost(
          this::probe,
          Offering.RENTALS.features(),
          new TestedGpus(this::probe, new GpuPool(List.of(A, B)), use, List.of()));

  private final class Driver implements Gpu {
    @Override
    public List<Gpu.Card> cards() {
      return Stream.of(A, B).map(card -> new Gpu.Card(card.uuid(), "Test", 24L << 30)).toList();
    }

    @Override
    public List<TelemetrySample.Gpu> read() {
      return uuids().stream()
          .map(uuid ->
              new TelemetrySample.Gpu(
                  Bytes32.ZERO, 0, 0, usedGib.getOrDefault(uuid, 1L) << 20, 0, 0))
          .toList();
    }

    @Override
    public String describe() {
      return "two GPUs";
    }
  }

  private Optional<String> probe(Set<ContainerFeature> features, List<String> devices) {
    tested.add(devices.isEmpty() ? ENGINE : devices.getFirst());
    if (passingFailures > 0) {
      passingFailures--;
      return Optional.of("busy");
    }
    List<String> needed = new ArrayList<>(List.of(ENGINE));
    needed.addAll(devices);
    if (features.contains(ContainerFeature.RENTAL)) {
      devices.forEach(device -> needed.add("rented " + device));
    }
    features.forEach(feature -> needed.add(feature.text()));
    return needed.stream().filter(broken::contains).findFirst().map(part -> part + " is broken");
  }

  private void rounds(long count) throws InterruptedException {
    for (long i = 0; i < count; i++) {
      host.round();
    }
  }

  private String offered() {
    return Stream.concat(
            host.sold().stream().filter(host::offers).map(Offering::name),
            Stream.of(A.uuid(), B.uuid()).filter(uuid -> host.withheld(uuid).isEmpty()))
        .collect(Collectors.joining(" "));
  }

  @Test
  void aWorkingHostRunsOneContainerAndOneForEachGpuBeforeItOffers() throws Exception {
    assertThat(offered()).isEmpty();
    rounds(100);
    assertThat(tested).containsExactly(ENGINE, A.device(), B.device());
    assertThat(offered()).isEqualTo("CONTAINERS WRITABLE_ROOT OPEN_NETWORK RENTALS GPU-a GPU-b");
  }

  @ParameterizedTest
  @CsvSource({
    "engine, ''",
    "writable-root, CONTAINERS OPEN_NETWORK GPU-a GPU-b",
    "open-network, CONTAINERS WRITABLE_ROOT GPU-a GPU-b",
    "rental, CONTAINERS WRITABLE_ROOT OPEN_NETWORK GPU-a GPU-b",
    "rented nvidia.com/gpu=0, CONTAINERS WRITABLE_ROOT OPEN_NETWORK RENTALS GPU-b",
    "nvidia.com/gpu=0, CONTAINERS WRITABLE_ROOT OPEN_NETWORK RENTALS GPU-b"
  })
  void aFaultWithdrawsOnlyWhatNeedsThatPartUntilATestPasses(String part, String left)
      throws Exception {
    rounds(1);
    String everything = offered();
    broken.add(part);
    host.suspect(List.of(A));
    rounds(1);
    assertThat(offered()).isEqualTo(left);
    assertThat(host.failures()).singleElement().asString().contains(part + " is broken. To fix it");

    broken.clear();
    rounds(TestedHost.RETEST_ROUNDS);
    assertThat(offered()).isEqualTo(everything);
    assertThat(host.failures()).isEmpty();
  }

  @Test
  void failingJobsWithdrawNothingAndCauseOneTestAMinute() throws Exception {
    rounds(1);
    String everything = offered();
    passingFailures = 1;
    for (long i = 0; i < 4 * TestedHost.RETEST_ROUNDS; i++) {
      if (i == 2 * TestedHost.RETEST_ROUNDS) {
        tested.clear();
      }
      host.suspect(List.of(A));
      rounds(1);
      assertThat(offered()).isEqualTo(everything);
    }
    assertThat(tested).filteredOn(A.device()::equals).hasSize(2);
  }

  @Test
  void theGpuOfASurvivingJobStaysInTheOfferAndIsTestedAfterIt() throws Exception {
    lent.add(A.uuid());
    usedGib.put(A.uuid(), 23L);
    rounds(3);
    assertThat(tested).doesNotContain(A.device());
    assertThat(host.withheld(A.uuid())).isEmpty();

    lent.clear();
    rounds(1);
    assertThat(tested).contains(A.device());
    assertThat(host.withheld(A.uuid())).isEmpty();
  }

  @Test
  void aGpuWhoseMemoryAServerHoldsIsWithheldThroughThatServersRestart() throws Exception {
    // The second GPU has the agent's own matrix engine.
    usedGib.putAll(Map.of(A.uuid(), 4L, B.uuid(), 4L));
    rounds(1_000);
    assertThat(offered()).endsWith("RENTALS GPU-b");
    assertThat(host.failures()).isEmpty();

    usedGib.clear();
    rounds(GpuUse.HOLD_ROUNDS_MAX - 1);
    assertThat(host.withheld(A.uuid()).orElseThrow()).contains("uses its memory");
    rounds(1);
    assertThat(host.withheld(A.uuid())).isEmpty();
  }

  @Test
  void aFaultIsFoundWithinAnHourWithoutAnyJob() throws Exception {
    rounds(1);
    broken.add(A.device());
    rounds(TestedHost.ROUTINE_ROUNDS);
    assertThat(offered()).endsWith("RENTALS GPU-b");
  }

  @Test
  void theProviderIsToldWhileModelsLeaveNoGpu() throws Exception {
    ofModels.putAll(Map.of(A.uuid(), "a model", B.uuid(), "a model"));
    rounds(1);
    assertThat(host.failures()).singleElement().asString().contains("No GPU is left");
    ofModels.remove(B.uuid());
    rounds(1);
    assertThat(host.failures()).isEmpty();
    assertThat(offered()).endsWith("RENTALS GPU-b");
  }
}
