package network.assay.contracts.client.assay;

import java.math.BigInteger;
import network.assay.contracts.bindings.abi.OracleStakeAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.OracleRegistration;
import network.assay.contracts.protocol.Report;
import network.assay.contracts.protocol.Signature;

/** Calls OracleStake, which holds oracles' stake and pays them. Amounts are in base units. */
public final class OracleStakeCalls {
  private final ContractReader reader;
  private final Address contract;
  private final long chainId;

  OracleStakeCalls(ContractReader reader, Address contract, long chainId) {
    this.reader = reader;
    this.contract = contract;
    this.chainId = chainId;
  }

  /**
   * The stake that backs an oracle's key.
   *
   * @param operator the account that staked it and receives the pay; zero for an unregistered key
   * @param staked the total, including the unbonding amount
   * @param availableAt the chain time from which the unbonding amount can be withdrawn; 0 if none
   * @param punished whether the key was permanently banned for signing contradictory messages
   */
  public record Bond(
      Address operator,
      BigInteger staked,
      BigInteger unbonding,
      long availableAt,
      boolean punished) {
    public BigInteger active() {
      return staked.subtract(unbonding);
    }
  }

  /**
   * One verdict of a report, with one oracle's signature of that report.
   *
   * @param verdicts all of the report's verdicts, packed
   * @param index the position of the verdict among them
   */
  public record SignedVerdict(Report report, byte[] verdicts, int index, Signature signature) {
    private Structs.OracleStakeSignedVerdict abi() {
      return new Structs.OracleStakeSignedVerdict(
          report, verdicts, BigInteger.valueOf(index), signature.toArray());
    }
  }

  /** Returns the EIP-712 domain in which an oracle key signs its {@link OracleRegistration}. */
  public Eip712Domain domain() {
    return Eip712Domain.assay(chainId, contract);
  }

  public OracleParams params() {
    var p = reader.read(contract, OracleStakeAbi.params());
    return new OracleParams(
        p.bondMin(),
        p.rewardCap(),
        p.unbondingDelayS(),
        p.answersAfterS(),
        p.bondGraceS(),
        p.payPeriodS());
  }

  public Bond bond(Address key) {
    var b = reader.read("bond of " + key, contract, OracleStakeAbi.bondOf(key));
    return new Bond(b.operator(), b.staked(), b.unbonding(), b.availableAt(), b.punished());
  }

  /** Registers an oracle key. The operator sends it, and its vault credit pays the stake. */
  public TxIntent register(
      String id, OracleRegistration registration, BigInteger amount, Signature keySignature) {
    return TxIntent.call(
        id, contract, OracleStakeAbi.register(registration, amount, keySignature.toArray()).data());
  }

  /** Adds stake for a registered key from its operator's credit. */
  public TxIntent addStake(String id, Address key, BigInteger amount) {
    return TxIntent.call(id, contract, OracleStakeAbi.addStake(key, amount).data());
  }

  /** Starts unbonding {@code amount}, which remains slashable until it is withdrawn. */
  public TxIntent requestUnbonding(String id, Address key, BigInteger amount) {
    return TxIntent.call(id, contract, OracleStakeAbi.requestUnbonding(key, amount).data());
  }

  public TxIntent cancelUnbonding(String id, Address key) {
    return TxIntent.call(id, contract, OracleStakeAbi.cancelUnbonding(key).data());
  }

  /** Moves stake whose unbonding delay has passed into the operator's credit. */
  public TxIntent withdraw(String id, Address key) {
    return TxIntent.call(id, contract, OracleStakeAbi.withdraw(key).data());
  }

  /** Permanently removes the key from every committee. */
  public TxIntent resign(String id, Address key) {
    return TxIntent.call(id, contract, OracleStakeAbi.resign(key).data());
  }

  /** Slashes the key that signed two different reports with one epoch and sequence number. */
  public TxIntent proveTwoReports(
      String id,
      Address settlement,
      Report first,
      Signature firstSignature,
      Report second,
      Signature secondSignature) {
    return TxIntent.call(
        id,
        contract,
        OracleStakeAbi.proveTwoReports(
                settlement, first, firstSignature.toArray(), second, secondSignature.toArray())
            .data());
  }

  /** Slashes the key that signed two different terminal verdicts for one job. */
  public TxIntent proveTwoVerdicts(
      String id, Address settlement, SignedVerdict first, SignedVerdict second) {
    return TxIntent.call(
        id,
        contract,
        OracleStakeAbi.proveTwoVerdicts(settlement, first.abi(), second.abi()).data());
  }

  /** Distributes the collected fees among the oracles. Anyone may send it. */
  public TxIntent pay(String id) {
    return TxIntent.call(id, contract, OracleStakeAbi.pay().data());
  }

  /** Removes a committee member that still has too little stake after the grace period. */
  public TxIntent dropUnbonded(String id, Address key) {
    return TxIntent.call(id, contract, OracleStakeAbi.dropUnbonded(key).data());
  }
}
