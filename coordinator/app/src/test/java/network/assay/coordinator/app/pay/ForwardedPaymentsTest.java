package network.assay.coordinator.app.pay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.chain.TokenLedger;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.pay.ForwardedPayments.Admission;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.ForwardingAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ForwardedPaymentsTest {
  private static final Supplier<Optional<Fault>> PASSES = Optional::empty;

  private final ForwardingAddress forwarding = new ForwardingAddress(Bytes32.ZERO, Bytes32.ZERO);
  private final ForwardedPayments payments =
      new ForwardedPayments(new UnusedToken(), TestDatabase.empty().jdbc());

  private static final class UnusedToken implements TokenLedger {
    @Override
    public BigInteger tokenBalance(Address account) {
      return BigInteger.ZERO;
    }

    @Override
    public boolean authorizationUsed(Address payer, Bytes32 nonce) {
      return false;
    }

    @Override
    public boolean transferred(Address from, Address to, BigInteger amount, long sinceS) {
      return false;
    }
  }

  private static Optional<Fault> reverts() {
    return Optional.of(new Fault("insufficient_funds", "The wallet is empty."));
  }

  private Admission admitUndeployed(String wallet, Supplier<Optional<Fault>> simulation) {
    Bytes32 id = Keccak.hashUtf8(wallet);
    Address payer = Secp256k1.PrivateKey.of(id.toArray()).address();
    var purchase = new ForwardedPayments.Purchase(id, forwarding, payer, BigInteger.ONE, 100);
    return payments.admit(purchase, true, simulation, () -> 0);
  }

  @Test
  void aFailedDeploymentOrSimulationLeavesThePriceToOthers() {
    Supplier<Optional<Fault>> failedDeployment =
        () -> {
          throw new IllegalStateException("The deployment failed.");
        };
    assertThatThrownBy(() -> admitUndeployed("first", failedDeployment))
        .hasMessage("The deployment failed.");
    assertThatThrownBy(() -> admitUndeployed("second", ForwardedPaymentsTest::reverts))
        .isInstanceOf(Unpaid.class);

    assertThat(admitUndeployed("third", PASSES)).isEqualTo(Admission.SEND);
  }

  @Test
  void aFailedRepetitionKeepsTheClaimOfASentTransfer() {
    assertThat(admitUndeployed("first", PASSES)).isEqualTo(Admission.SEND);
    assertThatThrownBy(() -> admitUndeployed("first", ForwardedPaymentsTest::reverts))
        .isInstanceOf(Unpaid.class);

    assertThat(admitUndeployed("second", PASSES)).isEqualTo(Admission.TAKEN);
  }
}
