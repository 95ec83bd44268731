package network.assay.agent.app.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.NodeHardware;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.contracts.protocol.content.InputSealing;
import org.junit.jupiter.api.Test;

class InputKeyRingTest {
  private static final Eip712Domain MARKET = Eip712Domain.assay(1, Address.ZERO);
  private static final InputSealing.Purpose PURPOSE =
      new InputSealing.Purpose(Address.ZERO, Keccak.hashUtf8("r"), Keccak.hashUtf8("p"));

  private final Secp256k1.PrivateKey device =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("device").toArray());
  private final Time time = new Time();
  private final Told told = new Told();
  private final List<Bytes32> attested = new ArrayList<>();

  private static final class Time implements Clock {
    private long s = 1_000_000;

    @Override
    public long monotonicNs() {
      return s * 1_000_000_000;
    }

    @Override
    public long wallMs() {
      return s * 1_000;
    }
  }

  /** A coordinator that only hears of keys. */
  private static final class Told implements Coordinator {
    private final List<Signed<InputKey>> keys = new ArrayList<>();
    private boolean away;

    @Override
    public void publish(Signed<InputKey> key, Tee.Attestation evidence) throws PortException {
      if (away) {
        throw new PortException("coordinator: away");
      }
      assertThat(evidence.family()).isEqualTo(2);
      keys.add(key);
    }

    @Override
    public void publish(Signed<Offer> offer, List<Bytes32> models, NodeHardware hardware) {}

    @Override
    public void watch(Consumer<Assignment> sink, Consumer<Assignment> asked) {}

    @Override
    public void accept(Signed<Accept> accept) {}

    @Override
    public byte[] input(long jobId, int bytesMax) {
      return new byte[0];
    }

    @Override
    public boolean deliver(long jobId, Signed<WorkCommit> commit, byte[] ciphertext) {
      return true;
    }

    @Override
    public void progress(long jobId, String phase, String message) {}
  }

  private InputKeyRing ring() {
    Tee tee =
        new Tee() {
          @Override
          public Attestation attest(Bytes32 reportData, long notBeforeS) {
            attested.add(reportData);
            return new Attestation(2, new byte[] {1});
          }

          @Override
          public boolean attests() {
            return true;
          }

          @Override
          public String describe() {
            return "a test's";
          }
        };
    return new InputKeyRing(new DeviceSigner(device, MARKET, (slot, digest) -> {}), tee, time);
  }

  @Test
  void aKeyIsSignedByTheDeviceBoundByItsHardwareAndRenewedInTime() throws Exception {
    InputKeyRing ring = ring();
    ring.publish(told);
    ring.publish(told);
    assertThat(told.keys).hasSize(1);
    Signed<InputKey> first = told.keys.getFirst();
    assertThat(first.signedBy(device.address(), MARKET)).isTrue();
    assertThat(first.message().validUntil()).isEqualTo(time.s + 7_200);
    assertThat(attested).containsExactly(InputKey.reportData(first.message().digest(MARKET)));

    time.s += 300;
    ring.publish(told);
    assertThat(told.keys).as("told again, in case it was forgotten").containsExactly(first, first);
    time.s += 3_300;
    ring.publish(told);
    assertThat(told.keys).hasSize(3);
    assertThat(told.keys.getLast()).isNotEqualTo(first);
    assertThat(ring.holds(first.message().digest(MARKET))).isTrue();
  }

  @Test
  void whatIsSealedToItOpensUntilTheAgentRestarts() throws Exception {
    InputKeyRing ring = ring();
    ring.publish(told);
    InputKey key = told.keys.getFirst().message();
    byte[] blob = InputSealing.seal(key, PURPOSE, "input".getBytes(UTF_8));
    assertThat(ring.open(key.digest(MARKET), PURPOSE, blob)).isEqualTo("input".getBytes(UTF_8));
    InputKeyRing restarted = ring();
    restarted.publish(told);
    assertThat(restarted.holds(key.digest(MARKET))).isFalse();
    assertThatThrownBy(() -> restarted.open(key.digest(MARKET), PURPOSE, blob))
        .hasMessageContaining("UNKNOWN_INPUT_KEY");
  }

  @Test
  void aKeyThatTheCoordinatorDidNotHearOfIsToldAgainAtOnce() throws Exception {
    InputKeyRing ring = ring();
    told.away = true;
    assertThatThrownBy(() -> ring.publish(told)).isInstanceOf(PortException.class);
    told.away = false;
    ring.publish(told);
    assertThat(told.keys).hasSize(1);
    assertThat(attested).as("keys made meanwhile").hasSize(1);
  }
}
