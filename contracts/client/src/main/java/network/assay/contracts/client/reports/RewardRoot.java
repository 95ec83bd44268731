package network.assay.contracts.client.reports;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.rewards.RewardLedger;
import network.assay.contracts.protocol.rewards.RewardTree;

/**
 * What a quorum of oracles signs about a distributor's rewards.
 *
 * @param week the last week that it covers
 * @param previousWeek the week of the root that it builds on; 0 for the first
 * @param pages the hashes of the parts of its encoded ledger
 */
public record RewardRoot(
    Address distributor,
    long week,
    long previousWeek,
    Bytes32 root,
    BigInteger total,
    List<Bytes32> pages) {
  /** About 1,000 accounts, and well within the size of a transaction. */
  private static final int PAGE_BYTES = 56_000;

  private static final StructType TYPE =
      StructType.of(
          "RewardRoot(address distributor,uint64 week,uint64 previousWeek,bytes32 root,"
              + "uint256 total,bytes32[] pages)");

  public RewardRoot {
    pages = List.copyOf(pages);
  }

  public static RewardRoot of(
      Address distributor, long week, long previousWeek, RewardLedger ledger) {
    List<Bytes32> pages = pagesOf(ledger).stream().map(page -> Keccak.hash(page)).toList();
    return new RewardRoot(
        distributor, week, previousWeek, new RewardTree(ledger).root(), ledger.total(), pages);
  }

  public static List<byte[]> pagesOf(RewardLedger ledger) {
    byte[] bytes = ledger.encode();
    List<byte[]> pages = new ArrayList<>();
    for (int from = 0; from < bytes.length; from += PAGE_BYTES) {
      pages.add(Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PAGE_BYTES)));
    }
    return pages;
  }

  public Bytes32 digest(Eip712Domain domain) {
    Bytes32 pagesHash = Keccak.hash(pages.stream().map(Bytes32::toArray).toArray(byte[][]::new));
    byte[] words = TYPE.encode(distributor, week, previousWeek, root, total, pagesHash);
    return domain.digest(Keccak.hash(TYPE.typeHash().toArray(), words));
  }
}
