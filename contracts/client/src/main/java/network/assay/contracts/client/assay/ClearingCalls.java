package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.Cleared;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;

/**
 * The functions that the InferenceMarket of release 0.2.0 lacks; see {@link
 * InferenceParams#clears}.
 */
public final class ClearingCalls {
  private final ContractReader reader;
  private final Address market;

  /** A window's committee, and the members that certified it as a bitmask. */
  public record Certifiers(long epoch, long bitmask) {
    /** In the order of the certificate. */
    public List<Address> keys(Committee committee) {
      return committee.keys().stream()
          .filter(key -> (bitmask >> committee.indexOf(key) & 1) == 1)
          .sorted()
          .toList();
    }
  }

  /**
   * Who gets the coordinator's fee of a device.
   *
   * @param named false if it is the governor's default
   */
  public record Coordinator(Address payee, boolean named) {}

  ClearingCalls(ContractReader reader, Address market) {
    this.reader = reader;
    this.market = market;
  }

  /** A provider's oldest uncleared windows, in order. */
  public List<Bytes32> uncleared(Address provider) {
    return Bounds.atMost(
        Cleared.WINDOWS_MAX, reader.read(market, InferenceMarketAbi.unclearedOf(provider)));
  }

  /**
   * What a provider has locked. Empty on a market of an earlier release, which has no {@link
   * #collectDebt}.
   */
  public Optional<BigInteger> bond(Address provider) {
    return reader.readIfPresent(market, InferenceMarketAbi.bondOf(provider));
  }

  /** Pays a provider's debt from its stake. Anyone may send it. */
  public TxIntent collectDebt(String id, Address provider) {
    return TxIntent.call(id, market, InferenceMarketAbi.collectDebt(provider).data());
  }

  public Certifiers certifiers(Bytes32 window) {
    var found = reader.read(market, InferenceMarketAbi.certifiersOf(window));
    return new Certifiers(found.epoch(), found.certifiers());
  }

  public boolean isSettled(Bytes32 session) {
    return reader.read(market, InferenceMarketAbi.isSettled(session));
  }

  public Coordinator coordinator(Address device) {
    var found = reader.read(market, InferenceMarketAbi.coordinatorOf(device));
    return new Coordinator(found.coordinator(), found.named());
  }

  /** What {@link #payOracles} would split. */
  public BigInteger oracleFees(long epoch) {
    return reader.read(market, InferenceMarketAbi.oracleFeesOf(epoch));
  }

  public TxIntent clear(String id, Cleared cleared, QuorumSignatures quorum) {
    return send(
        id,
        InferenceMarketAbi.clear(
            cleared.windows(), BigInteger.valueOf(quorum.bitmask()), quorum.signatures()));
  }

  /** Opens a session from its deposit address, which holds the spare besides the budget. */
  public TxIntent openWithSpare(
      String id, InferenceSession session, MarketCalls.Payment payment, BigInteger spare) {
    return send(id, InferenceMarketAbi.openWithSpare(session, payment.abi(), spare));
  }

  /** Opens {@code next}, which the session's signer has signed, from the session's spare. */
  public TxIntent failOver(
      String id, InferenceSession session, InferenceSession next, Signature signature) {
    return send(id, InferenceMarketAbi.failOver(session, next, signature.toArray()));
  }

  /** Refunds at once what the device will not charge. */
  public TxIntent settle(
      String id, InferenceSession session, Signature close, SignedMessage<SessionFinal> total) {
    return send(
        id,
        InferenceMarketAbi.settle(
            session, close.toArray(), total.message().total(), total.signature().toArray()));
  }

  /** Only the device or its provider may send it. */
  public TxIntent nameCoordinator(String id, Address device, Address payee) {
    return send(id, InferenceMarketAbi.nameCoordinator(device, payee));
  }

  public TxIntent payOracles(String id, long epoch) {
    return send(id, InferenceMarketAbi.payOracles(epoch));
  }

  private TxIntent send(String id, Call<?> call) {
    return TxIntent.call(id, market, call.data());
  }
}
