package network.assay.coordinator.app.pay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Order;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Payments;
import network.assay.coordinator.app.store.Payments.Payment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class PaymentFollowerTest {
  private static final long REFUNDABLE_AT = 1_800_000_000;
  private static final long SIGNATURE_END = REFUNDABLE_AT + ForwardedPayments.SIGNATURE_S;

  private final Database database = TestDatabase.empty();

  private static Payment paying(String name, long refundableAt) {
    return new Payment(
        Keccak.hashUtf8(name),
        Address.ZERO,
        Bytes32.ZERO,
        null,
        Order.fromWords(new byte[Bytes32.SIZE * Order.TYPE.fields().size()]),
        new byte[0],
        new byte[0],
        Bytes32.ZERO,
        refundableAt,
        Payments.State.PAYING,
        null);
  }

  private Bytes32 add(Payment payment) {
    database.run(tx -> Payments.add(tx, payment, 0));
    return payment.orderHash();
  }

  private List<Bytes32> dueAt(long nowS) {
    return database.transaction(tx -> PaymentFollower.dueForRefund(tx, nowS)).stream()
        .map(Payment::orderHash)
        .toList();
  }

  @Test
  void paymentsWhosePriceWasTakenDelayNoOtherRefund() {
    for (int at = 0; at < 250; at++) {
      var _ = add(paying("taken " + at, REFUNDABLE_AT).refused(ForwardedPayments.TAKEN));
    }
    Bytes32 unordered = add(paying("unordered", REFUNDABLE_AT + 1));
    Bytes32 refused = add(paying("refused", REFUNDABLE_AT + 2).refused("no offer"));

    assertThat(dueAt(REFUNDABLE_AT + 3)).containsExactly(unordered, refused);
    assertThat(dueAt(SIGNATURE_END + 1)).startsWith(unordered, refused);
  }

  @Test
  void aPaymentWhosePriceWasTakenIsDueWhenItsSignatureHasExpired() {
    Bytes32 taken = add(paying("taken", REFUNDABLE_AT).refused(ForwardedPayments.TAKEN));

    assertThat(dueAt(SIGNATURE_END)).isEmpty();
    assertThat(dueAt(SIGNATURE_END + 1)).containsExactly(taken);
  }
}
