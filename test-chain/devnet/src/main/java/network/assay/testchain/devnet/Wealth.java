package network.assay.testchain.devnet;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.protocol.Address;

/**
 * Sums an account's test dollars in base units: its wallet balance, its credit in the vault, its
 * stake, and its pending and claimable payouts.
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

  /**
   * Returns the totals of slashed stake that went to insurance and that was burned. Both include
   * amounts that are recorded but not yet transferred (flushed).
   */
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
      // Read again if a flush happened meanwhile, because its amount could be counted twice.
      if (pending.equals(money.slashedNotFlushed())) {
        return parts;
      }
    }
  }
}
