package network.assay.coordinator.app.account;

import static java.math.BigInteger.ONE;
import static java.math.BigInteger.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AccountBalance;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.holdings.Balance;
import network.assay.contracts.service.holdings.Holding;
import network.assay.coordinator.app.account.BalanceResponse.HoldingResponse;
import network.assay.coordinator.app.explorer.SessionLine;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.store.Database;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class BalanceResponseTest {
  private static final Bytes32 SESSION = Keccak.hashUtf8("session");
  private static final Bytes32 MODEL = Keccak.hashUtf8("model");
  private static final String OPEN_SESSION =
      "INSERT INTO network_events (block, log_index, at_s, tx, topics, data, kind, session, model, amount, refund)"
          + " VALUES (1, 0, 1, '', '{}', '', 'SESSION_OPENED', ?, ?, 1, 0)";

  @Test
  void onlyAnIndexedSessionHasAModel() {
    Database database = TestDatabase.empty();
    database.run(tx -> tx.sql(OPEN_SESSION, SESSION, MODEL).update());
    Balance balance =
        balanceOf(
            holding(Holding.Kind.SESSION, SESSION.hex()),
            holding(Holding.Kind.SESSION, Bytes32.ZERO.hex()),
            holding(Holding.Kind.JOB, "7"));

    BalanceResponse response =
        BalanceResponse.of(
            balance,
            List.of(),
            id -> database.transaction(tx -> SessionLine.modelOf(tx, id)).map(Bytes32::hex),
            id -> database.transaction(tx -> SessionLine.hasEnded(tx, id)));

    assertThat(response.holdings())
        .extracting(HoldingResponse::model)
        .containsExactly(MODEL.hex(), null, null);
    assertThat(response.closingSessions()).isEmpty();
  }

  private static Holding holding(Holding.Kind kind, String id) {
    return new Holding(kind, id, ONE, "", Optional.empty(), Optional.empty());
  }

  private static Balance balanceOf(Holding... holdings) {
    var account = new AccountBalance(Address.ZERO, ZERO, ZERO, ZERO, ZERO, ZERO);
    return new Balance(
        account, Optional.empty(), Optional.empty(), ZERO, List.of(holdings), List.of(), 0);
  }
}
