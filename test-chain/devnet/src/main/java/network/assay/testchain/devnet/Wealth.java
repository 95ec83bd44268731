package network.assay.testchain.devnet;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.protocol.Address;

/**
 * Sums an account's test dollars in base units: its wallet, credit, stake, and the pending and
 * claimable amounts in its buckets.
 */
public final class Wealth {
  private Wealth() {}

  public static BigInteger of(AssayContracts contracts, Address account) {
    return contracts
        .money()
        .tokenBalance(account)
        .add(contracts.money().credit(account))
        .add(contracts.money().stake(account).staked())
        .add(contracts.settlement().claimable(account).amount())
        .add(contracts.settlement().pending(account).amount());
  }

  static Map<String, BigInteger> ofAll(Devnet devnet) {
    Map<String, BigInteger> all = new LinkedHashMap<>();
    all.put("consumer", of(devnet.contracts(), devnet.consumer().address()));
    devnet
        .providers()
        .forEach(p -> all.put(p.name(), of(devnet.contracts(), devnet.providerAddress(p.name()))));
    all.putAll(slashed(devnet.contracts()));
    return all;
  }

  /** What slashes have given to insurance and burned, or will once an oracle flushes them. */
  public static Map<String, BigInteger> slashed(AssayContracts contracts) {
    MoneyCalls money = contracts.money();
    Address insurance = money.insurance();
    while (true) {
      MoneyCalls.Slashed pending = money.slashedNotFlushed();
      Map<String, BigInteger> parts = new LinkedHashMap<>();
      parts.put(
          "insurance",
          of(contracts, insurance).add(money.ledger(insurance)).add(pending.toInsurance()));
      parts.put("burned", money.burned().add(pending.toBurn()));
      if (pending.equals(money.slashedNotFlushed())) { // A flush in between would count twice.
        return parts;
      }
    }
  }
}
