package network.assay.contracts.client.assay;

import java.math.BigInteger;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.DepositFactoryAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.bindings.abi.TestDollarAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentAuthorization;

/** Calls the token, the TokenVault and the StakeManager. Amounts are in token base units. */
public final class MoneyCalls {
  /** The value of a retired module in the Solidity enum ITokenVault.ModuleState. */
  private static final int RETIRED = 3;

  private final ContractReader reader;
  private final Deployment at;

  MoneyCalls(ContractReader reader, Deployment at) {
    this.reader = reader;
    this.at = at;
  }

  /**
   * A provider's stake.
   *
   * @param staked the total, including the locked and unbonding amounts
   * @param availableAt the chain time from which the unbonding amount can be withdrawn; 0 if none
   */
  public record Stake(
      BigInteger staked, BigInteger locked, BigInteger unbonding, long availableAt) {}

  public BigInteger tokenBalance(Address account) {
    return reader.read(at.token(), TestDollarAbi.balanceOf(account));
  }

  public BigInteger allowance(Address owner, Address spender) {
    return reader.read(at.token(), TestDollarAbi.allowance(owner, spender));
  }

  /** Whether an EIP-3009 nonce was used or cancelled. It may thus be true without a payment. */
  public boolean authorizationUsed(Address authorizer, Bytes32 nonce) {
    return reader.read(at.token(), TestDollarAbi.authorizationState(authorizer, nonce));
  }

  /** Returns the nonce that the owner's next EIP-2612 permit must have. */
  public BigInteger permitNonce(Address owner) {
    return reader.read(at.token(), TestDollarAbi.nonces(owner));
  }

  public BigInteger credit(Address account) {
    return reader.read(at.vault(), TokenVaultAbi.creditOf(account));
  }

  public BigInteger ledger(Address module) {
    return reader.read(at.vault(), TokenVaultAbi.ledgerOf(module));
  }

  public BigInteger burned() {
    return reader.read(at.vault(), TokenVaultAbi.burned());
  }

  /** Slashed funds that {@link #flushSlashed} has yet to burn or credit to insurance. */
  public record Slashed(BigInteger toBurn, BigInteger toInsurance) {}

  public Slashed slashedNotFlushed() {
    var slashed = reader.read(at.stake(), StakeManagerAbi.slashedNotFlushed());
    return new Slashed(slashed.toBurn(), slashed.toInsurance());
  }

  /** Burns the pending slashed funds, apart from the share that is credited to insurance. */
  public TxIntent flushSlashed(String id) {
    return TxIntent.call(id, at.stake(), StakeManagerAbi.flushSlashed().data());
  }

  public Stake stake(Address provider) {
    var stake = reader.read(at.stake(), StakeManagerAbi.stakeOf(provider));
    return new Stake(stake.staked(), stake.locked(), stake.unbonding(), stake.availableAt());
  }

  public BigInteger freeStake(Address provider) {
    return reader.read(at.stake(), StakeManagerAbi.freeStakeOf(provider));
  }

  /**
   * Returns the highest job price at which the provider's stake makes fraud unprofitable, given the
   * share of jobs that are audited and the probability that an audit detects fraud.
   */
  public BigInteger jobPriceMax(Address provider, int auditBps, int detectionBps) {
    return reader.read(at.stake(), StakeManagerAbi.jobPriceMaxOf(provider, auditBps, detectionBps));
  }

  public Address insurance() {
    return reader.read(at.stake(), StakeManagerAbi.insurance());
  }

  public TxIntent approve(String id, Address spender, BigInteger amount) {
    return TxIntent.call(id, at.token(), TestDollarAbi.approve(spender, amount).data());
  }

  /** Mints test tokens. A real token has no such function. */
  public TxIntent faucet(String id, Address to, BigInteger amount) {
    return TxIntent.call(id, at.token(), TestDollarAbi.faucet(to, amount).data());
  }

  /**
   * Submits an EIP-3009 transfer that the payer has signed. Anyone may send it.
   *
   * @param words the six fields of the authorisation, 32 bytes each
   */
  public TxIntent transferWithAuthorization(String id, byte[] words, Signature signature) {
    return transferWithAuthorization(id, words, AccountSignature.of(signature));
  }

  public TxIntent transferWithAuthorization(String id, byte[] words, AccountSignature signature) {
    return TxIntent.call(id, at.token(), authorizationCall(false, words, signature).data());
  }

  /**
   * Builds an EIP-3009 call. As in the vault, a 65-byte signature selects the standard overload
   * with v, r and s. Any other length selects USDC's overload with a bytes parameter.
   *
   * @param receive true for receiveWithAuthorization, false for transferWithAuthorization
   */
  public static Call<Void> authorizationCall(
      boolean receive, byte[] words, AccountSignature signature) {
    Object[] members = PaymentAuthorization.TYPE.decode(words);
    Address from = (Address) members[0];
    Address to = (Address) members[1];
    BigInteger value = (BigInteger) members[2];
    BigInteger after = (BigInteger) members[3];
    BigInteger before = (BigInteger) members[4];
    Bytes32 nonce = (Bytes32) members[5];
    byte[] bytes = signature.toArray();
    if (bytes.length != Signature.SIZE) {
      return receive
          ? TestDollarAbi.receiveWithAuthorization(from, to, value, after, before, nonce, bytes)
          : TestDollarAbi.transferWithAuthorization(from, to, value, after, before, nonce, bytes);
    }
    int v = Byte.toUnsignedInt(bytes[2 * Bytes32.SIZE]);
    Bytes32 r = Bytes32.of(bytes, 0);
    Bytes32 s = Bytes32.of(bytes, Bytes32.SIZE);
    return receive
        ? TestDollarAbi.receiveWithAuthorization(from, to, value, after, before, nonce, v, r, s)
        : TestDollarAbi.transferWithAuthorization(from, to, value, after, before, nonce, v, r, s);
  }

  /**
   * Refunds the balance of an Order's deposit address to its payer.
   *
   * @param refundableAt the chain time in seconds before which only the payer may send this
   */
  public TxIntent refundDeposit(String id, Bytes32 orderHash, Address payer, long refundableAt) {
    return TxIntent.call(
        id,
        at.place("DepositFactory"),
        DepositFactoryAbi.refund(orderHash, payer, refundableAt, at.token()).data());
  }

  public TxIntent deposit(String id, BigInteger amount) {
    return TxIntent.call(id, at.vault(), TokenVaultAbi.deposit(amount).data());
  }

  public TxIntent withdraw(String id, Address to, BigInteger amount) {
    return TxIntent.call(id, at.vault(), TokenVaultAbi.withdraw(to, amount).data());
  }

  public TxIntent addStake(String id, BigInteger amount) {
    return TxIntent.call(id, at.stake(), StakeManagerAbi.stake(amount).data());
  }

  public TxIntent requestUnbonding(String id, BigInteger amount) {
    return TxIntent.call(id, at.stake(), StakeManagerAbi.requestUnbonding(amount).data());
  }

  public TxIntent withdrawUnbonded(String id) {
    return TxIntent.call(id, at.stake(), StakeManagerAbi.withdrawUnbonded().data());
  }

  /** Whether the vault has retired this contract, and so accepts no new funds for it. */
  public boolean isRetired(Address module) {
    return reader.read(at.vault(), TokenVaultAbi.moduleOf(module)).state() == RETIRED;
  }
}
