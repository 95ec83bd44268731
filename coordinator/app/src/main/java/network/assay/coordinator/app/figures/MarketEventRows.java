package network.assay.coordinator.app.figures;

import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.AuditFeesBurned;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.BondSlashed;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ChargeRefunded;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.DebtTakenFromBond;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.OracleFeesPaid;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ResponseFailed;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionCharged;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionClosed;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionOpened;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionSettled;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SpareAdded;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SpareMoved;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowCleared;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowCommitted;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowFees;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowReleased;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/** Writes the table {@code network_events}, with the fields by which the explorer finds events. */
final class MarketEventRows {
  private static final String INSERT =
      """
      INSERT INTO network_events VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?) ON CONFLICT DO NOTHING
      """;

  private static final List<Reader<?>> READERS =
      List.of(
          new Reader<>(
              SessionOpened.TYPE,
              MarketEventKind.SESSION_OPENED,
              (e, row) ->
                  row.session(e.id())
                      .account(e.consumer())
                      .device(e.device())
                      .model(e.terms().model())
                      .amount(e.terms().budget())),
          new Reader<>(
              SpareAdded.TYPE,
              MarketEventKind.SPARE_ADDED,
              (e, row) -> row.session(e.id()).amount(e.amount())),
          new Reader<>(
              SpareMoved.TYPE,
              MarketEventKind.SPARE_MOVED,
              (e, row) -> row.session(e.from()).amount(e.amount())),
          new Reader<>(
              SessionCharged.TYPE,
              MarketEventKind.SESSION_CHARGED,
              (e, row) -> row.session(e.id()).window(e.window()).amount(e.amount())),
          new Reader<>(
              SessionSettled.TYPE,
              MarketEventKind.SESSION_SETTLED,
              (e, row) -> row.session(e.id()).account(e.consumer()).refund(e.refund())),
          new Reader<>(
              SessionClosed.TYPE,
              MarketEventKind.SESSION_CLOSED,
              (e, row) -> row.session(e.id()).account(e.consumer()).refund(e.refund())),
          new Reader<>(
              WindowCommitted.TYPE,
              MarketEventKind.WINDOW_COMMITTED,
              (e, row) -> row.window(e.id()).device(e.device()).model(e.model()).amount(e.pay())),
          new Reader<>(
              ResponseFailed.TYPE,
              MarketEventKind.RESPONSE_FAILED,
              (e, row) ->
                  row.window(e.window())
                      .request(e.request())
                      .account(e.provider())
                      .amount(e.forfeit())
                      .refund(e.refund())),
          new Reader<>(
              AuditFeesBurned.TYPE,
              MarketEventKind.AUDIT_FEES_BURNED,
              (e, row) -> row.window(e.window()).amount(e.amount())),
          new Reader<>(
              ChargeRefunded.TYPE,
              MarketEventKind.CHARGE_REFUNDED,
              (e, row) -> row.window(e.window()).session(e.session()).refund(e.amount())),
          new Reader<>(
              WindowCleared.TYPE,
              MarketEventKind.WINDOW_CLEARED,
              (e, row) -> row.window(e.id()).device(e.device()).amount(e.pay())),
          new Reader<>(
              WindowReleased.TYPE,
              MarketEventKind.WINDOW_RELEASED,
              (e, row) -> row.window(e.id()).account(e.provider()).amount(e.paid())),
          new Reader<>(
              WindowFees.TYPE,
              MarketEventKind.WINDOW_FEES,
              (e, row) -> row.window(e.id()).device(e.device())),
          new Reader<>(
              BondSlashed.TYPE,
              MarketEventKind.BOND_SLASHED,
              (e, row) -> row.request(e.request()).account(e.provider()).amount(e.taken())),
          new Reader<>(
              DebtTakenFromBond.TYPE,
              MarketEventKind.DEBT_TAKEN_FROM_BOND,
              (e, row) -> row.account(e.provider()).amount(e.taken())),
          new Reader<>(
              OracleFeesPaid.TYPE,
              MarketEventKind.ORACLE_FEES_PAID,
              (e, row) -> row.account(e.key()).amount(e.amount())));

  private record Reader<E>(
      EventType<E> type, MarketEventKind kind, BiFunction<E, Fields, Fields> fields) {
    Optional<Fields> read(ChainLog log) {
      return log.decode(type).map(event -> fields.apply(event, new Fields(kind)));
    }
  }

  private MarketEventRows() {}

  /** Does nothing for another event, or for one that is stored already. */
  static void add(Transaction tx, ChainLog log, long atS) {
    READERS.stream()
        .flatMap(reader -> reader.read(log).stream())
        .findFirst()
        .ifPresent(fields -> insert(tx, log, atS, fields));
  }

  private static void insert(Transaction tx, ChainLog log, long atS, Fields row) {
    tx.sql(
            INSERT,
            log.blockNumber(),
            log.logIndex(),
            atS,
            log.transactionHash(),
            log.topics().toArray(String[]::new),
            HexFormat.of().parseHex(log.data().substring(2)),
            row.kind.name(),
            row.window,
            row.session,
            row.request,
            row.account,
            row.device,
            row.model,
            row.amount,
            row.refund)
        .update();
  }

  private static final class Fields {
    final MarketEventKind kind;
    @Nullable Bytes32 window;
    @Nullable Bytes32 session;
    @Nullable Bytes32 request;
    @Nullable Address account;
    @Nullable Address device;
    @Nullable Bytes32 model;
    BigInteger amount = BigInteger.ZERO;
    BigInteger refund = BigInteger.ZERO;

    Fields(MarketEventKind kind) {
      this.kind = kind;
    }

    Fields window(Bytes32 value) {
      window = value;
      return this;
    }

    Fields session(Bytes32 value) {
      session = value;
      return this;
    }

    Fields request(Bytes32 value) {
      request = value;
      return this;
    }

    Fields account(Address value) {
      account = value;
      return this;
    }

    Fields device(Address value) {
      device = value;
      return this;
    }

    Fields model(Bytes32 value) {
      model = value;
      return this;
    }

    Fields amount(BigInteger value) {
      amount = value;
      return this;
    }

    Fields refund(BigInteger value) {
      refund = value;
      return this;
    }
  }
}
