package network.assay.oracle.report.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import org.junit.jupiter.api.Test;

/** An oracle without batches. The test is its own store, chain and peers. */
class IdleAgreementTest implements Reporter, Peers {
  private static final long HOUR = 1_000;

  private final List<HourStatus> announced = new ArrayList<>();
  private final Agreement agreement =
      new Agreement(
          new Agreement.Parts(
              Eip712Domain.assay(1, Address.ZERO),
              Schedule.DEFAULT,
              new QuorumSigner(Address.ZERO, _ -> unexpected(), this, _ -> false),
              this,
              this));

  @Test
  void daysPassWithoutAChainReadOrASignature() {
    for (long hour = HOUR; hour < HOUR + 100; hour += 7) {
      agreement.step(Schedule.DEFAULT.hourDeadlineS(hour));
    }

    assertThat(agreement.statuses()).isEmpty();
  }

  @Test
  void aPeerCannotStartAnHourThatIsStillOpenOrTooOld() {
    for (long hour : List.of(HOUR, HOUR - 1 - Agreement.WINDOW_HOURS, -1L, Long.MAX_VALUE)) {
      announced.add(new HourStatus(hour, Bytes32.ZERO, Bytes32.ZERO));
    }

    agreement.step(Schedule.DEFAULT.hourDeadlineS(HOUR) - 1);

    assertThat(agreement.pendingHours()).isZero();
  }

  private static Signature unexpected() {
    throw new AssertionError("An idle oracle signed something.");
  }

  private static AssertionError work() {
    return new AssertionError("An idle oracle did work.");
  }

  @Override
  public Map<Address, List<HourStatus>> hours() {
    return Map.of(Address.ZERO, announced);
  }

  @Override
  public Collection<Long> hoursWithBatches(long first, long last) {
    return List.of();
  }

  @Override
  public Map<Address, Map<Bytes32, byte[]>> inputs(Map<Address, List<Bytes32>> wanted) {
    throw work();
  }

  @Override
  public Map<Address, Signature> signatures(List<Address> peers, Bytes32 digest) {
    throw work();
  }

  @Override
  public Latest latest() {
    throw work();
  }

  @Override
  public Anchor anchor(long hour) {
    throw work();
  }

  @Override
  public List<BatchId> accepted(long hour) {
    throw work();
  }

  @Override
  public void keep(Bytes32 hash, byte[] input) {
    throw work();
  }

  @Override
  public Optional<Draft> score(Manifest manifest, List<BatchId> counted, Latest previous) {
    throw work();
  }
}
