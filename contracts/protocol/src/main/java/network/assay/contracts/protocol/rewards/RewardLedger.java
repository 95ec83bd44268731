package network.assay.contracts.protocol.rewards;

import java.math.BigInteger;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Everything that one distributor owes, published with its root. The next root follows from this
 * and the weeks since, so it needs no older input. All amounts are cumulative token base units.
 *
 * @param epoch the last epoch whose fees the distributor has counted
 * @param routed the fees of all epochs up to that one
 * @param spent what each sponsorship has paid out, by its id
 */
public record RewardLedger(
    long epoch,
    BigInteger routed,
    SortedMap<Address, Account> accounts,
    SortedMap<Long, BigInteger> spent) {
  public static final RewardLedger EMPTY =
      new RewardLedger(0, BigInteger.ZERO, new TreeMap<>(), new TreeMap<>());

  private static final int VERSION = 1;

  /**
   * One provider's rewards.
   *
   * @param earned what it is owed
   * @param amount the part of that which funds and routed fees cover, and which it can claim
   * @param fees the fees behind what it earned
   */
  public record Account(BigInteger earned, BigInteger amount, BigInteger fees) {
    public static final Account NONE =
        new Account(BigInteger.ZERO, BigInteger.ZERO, BigInteger.ZERO);

    public BigInteger unfunded() {
      return earned.subtract(amount);
    }
  }

  public RewardLedger {
    accounts = Collections.unmodifiableSortedMap(new TreeMap<>(accounts));
    spent = Collections.unmodifiableSortedMap(new TreeMap<>(spent));
  }

  public Account account(Address provider) {
    return accounts.getOrDefault(provider, Account.NONE);
  }

  /** What all accounts together can claim. */
  public BigInteger total() {
    return sum(Account::amount);
  }

  /** What is earned, but waits for funds or routed fees. */
  public BigInteger unfunded() {
    return sum(Account::unfunded);
  }

  private BigInteger sum(Function<Account, BigInteger> part) {
    return accounts.values().stream().map(part).reduce(BigInteger.ZERO, BigInteger::add);
  }

  public byte[] encode() {
    Bytes out = Bytes.start().u8(VERSION).u64(epoch).u96(routed).u32(accounts.size());
    accounts.forEach((provider, account) ->
        out.raw(provider).u96(account.earned()).u96(account.amount()).u96(account.fees()));
    out.u32(spent.size());
    spent.forEach((id, amount) -> out.u32(id).u96(amount));
    return out.toArray();
  }

  public static RewardLedger decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw new ProtocolException("UNKNOWN_VERSION", "reward ledger version " + VERSION, version);
    }
    long epoch = in.u64();
    BigInteger routed = in.u96();
    SortedMap<Address, Account> accounts = new TreeMap<>();
    for (long left = in.u32(); left > 0; left--) {
      accounts.put(in.address(), new Account(in.u96(), in.u96(), in.u96()));
    }
    SortedMap<Long, BigInteger> spent = new TreeMap<>();
    for (long left = in.u32(); left > 0; left--) {
      spent.put(in.u32(), in.u96());
    }
    in.end();
    return new RewardLedger(epoch, routed, accounts, spent);
  }
}
