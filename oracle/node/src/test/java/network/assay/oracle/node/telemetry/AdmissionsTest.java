package network.assay.oracle.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.stats.RegisteredDevice;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.read.ReadProblem;
import org.junit.jupiter.api.Test;

class AdmissionsTest {
  private static final DeviceClass GPU = Batches.GPU;
  private static final DeviceClass WEATHER = DeviceClasses.builtIn("weather").orElseThrow();
  private static final Bytes32 CARD = Keccak.hashUtf8("h100");

  private final Map<Address, RegisteredDevice> registry = new LinkedHashMap<>();
  private long stake;
  private int reads;
  private Chain.Head head = new Chain.Head(1, 3_600);
  private final Admissions admissions =
      new Admissions(
          Schedule.DEFAULT,
          _ -> {
            reads++;
            return registry;
          },
          _ -> {
            reads++;
            return BigInteger.valueOf(stake);
          });

  private static Address address(String name) {
    return Address.of(Keccak.hashUtf8(name).toArray(), 0);
  }

  private void register(String name, Bytes32 deviceClass, boolean active) {
    registry.put(
        address(name), new RegisteredDevice(address(name), address("owner"), deviceClass, active));
  }

  private void pass(long seconds) {
    head = new Chain.Head(head.block() + 1, head.timestampS() + seconds);
  }

  private String check(String name, DeviceClass sent) {
    try {
      admissions.require(address(name), sent, List.of(GPU, WEATHER), head);
      return "admitted";
    } catch (ReadProblem refusal) {
      return refusal.reason();
    }
  }

  @Test
  void aStakeCoversActiveDevicesInTheOrderOfRegistration() {
    register("retired", CARD, false);
    register("first", CARD, true);
    register("second", CARD, true);
    stake = 2 * GPU.stakeMicros() - 1;

    assertThat(check("second", GPU)).isEqualTo("LOW_STAKE");
    assertThat(check("first", GPU)).isEqualTo("admitted");
    assertThat(check("retired", GPU)).isEqualTo("UNKNOWN_DEVICE");
    assertThat(check("first", WEATHER)).isEqualTo("WRONG_CLASS");

    stake++;
    pass(1);
    assertThat(check("second", GPU)).isEqualTo("admitted");
  }

  @Test
  void refusalsReadTheChainOnceABlock() {
    register("poor", CARD, true);
    for (int i = 0; i < 100; i++) {
      assertThat(check("unknown " + i, GPU)).isEqualTo("UNKNOWN_DEVICE");
      assertThat(check("poor", GPU)).isEqualTo("LOW_STAKE");
    }

    assertThat(reads).isEqualTo(2);
  }

  @Test
  void aNewDeviceIsAdmittedAtOnceAndADeactivatedOneEndsWithTheSlot() {
    stake = WEATHER.stakeMicros();
    assertThat(check("station", WEATHER)).isEqualTo("UNKNOWN_DEVICE");

    register("station", WEATHER.id(), true);
    pass(1);
    assertThat(check("station", WEATHER)).isEqualTo("admitted");

    register("station", WEATHER.id(), false);
    pass(300);
    assertThat(check("station", WEATHER)).isEqualTo("UNKNOWN_DEVICE");
  }

  @Test
  void aWithdrawnStakeEndsAdmissionWithTheHour() {
    register("card", CARD, true);
    stake = GPU.stakeMicros();
    assertThat(check("card", GPU)).isEqualTo("admitted");

    stake = 0;
    pass(3_600);
    assertThat(check("card", GPU)).isEqualTo("LOW_STAKE");
  }
}
