package network.assay.coordinator.app.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The enums that the coordinator stores by name. It fails on a row with a name that it lacks. */
class StoredEnumsTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          contracts.client.send.JournalEntry$State, QUEUED SENT MINED FINAL REFUSED DISPLACED
          contracts.protocol.answers.ModelAnswer$Status, NONE OPEN DECIDED UNDECIDED STEERABLE REFUNDED CUT
          contracts.protocol.answers.ModelQuestion$Kind, CHOICE INTEGER TEXT
          contracts.protocol.inference.InferenceTier, NONE FULL REDUCED
          contracts.protocol.telemetry.HourGrade, SIGNED CONFIRMED ATTESTED
          contracts.service.wallet.RelayClient$RelayState, HELD SENDING DONE FAILED
          coordinator.app.chain.GasAllowance$Relay, PURCHASE X402_PURCHASE FUNDED COVERED TOP_UP WITHDRAWAL \
          TRANSFER DEPLOYMENT PREPAYMENT
          coordinator.app.figures.MarketEventKind, SESSION_OPENED SPARE_ADDED SPARE_MOVED SESSION_CHARGED \
          SESSION_SETTLED SESSION_CLOSED WINDOW_COMMITTED RESPONSE_FAILED AUDIT_FEES_BURNED CHARGE_REFUNDED \
          WINDOW_CLEARED WINDOW_RELEASED WINDOW_FEES BOND_SLASHED DEBT_TAKEN_FROM_BOND ORACLE_FEES_PAID
          coordinator.app.inference.StoredSession$State, OPENING OPEN ENDING CLOSED REFUSED
          coordinator.app.store.Complaints$State, WAITING OPEN CLOSED
          coordinator.app.store.Outbox$Kind, OPEN JOIN RETRY EXPIRE SLASH CLAIM DELIVER TOP_UP PAY GIVE_BACK \
          OPEN_SESSION CLAIM_VOUCHERS FUND_BOND COMPLAIN ADVANCE_CASE RELEASE_LOCK
          coordinator.app.store.Payments$State, PAYING ORDERED REFUSED CLOSED
          coordinator.app.store.SessionRows$State, OPENING OPEN REFUSED CLOSED
          """)
  void thePreviousReleaseCanReadEveryName(String type, String names) throws Exception {
    Object[] constants = Class.forName("network.assay." + type).getEnumConstants();

    assertThat(Arrays.stream(constants).map(constant -> ((Enum<?>) constant).name()))
        .as("List a new name here, but store it only a release later, or add a breaking migration.")
        .containsExactlyInAnyOrder(names.split(" ", -1));
  }
}
