package network.assay.contracts.protocol.rewards;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/** A ledger's accounts as OpenZeppelin's standard Merkle tree of (address, uint256, uint256). */
public final class RewardTree {
  private final RewardLedger ledger;

  /** A binary heap: node i has the children 2i + 1 and 2i + 2, and the leaves come last. */
  private final Bytes32[] nodes;

  public RewardTree(RewardLedger ledger) {
    this.ledger = ledger;
    List<Bytes32> leaves = ledger.accounts().keySet().stream().map(this::leaf).sorted().toList();
    this.nodes = new Bytes32[Math.max(0, 2 * leaves.size() - 1)];
    for (int i = 0; i < leaves.size(); i++) {
      nodes[nodes.length - 1 - i] = leaves.get(i);
    }
    for (int i = nodes.length - 1 - leaves.size(); i >= 0; i--) {
      nodes[i] = parent(nodes[2 * i + 1], nodes[2 * i + 2]);
    }
  }

  /** Zero for an empty ledger. */
  public Bytes32 root() {
    return nodes.length == 0 ? Bytes32.ZERO : nodes[0];
  }

  /** The siblings of a provider's leaf, upwards. Empty if the ledger does not list it. */
  public List<Bytes32> proof(Address provider) {
    List<Bytes32> proof = new ArrayList<>();
    for (int i = List.of(nodes).lastIndexOf(leaf(provider)); i > 0; i = (i - 1) / 2) {
      proof.add(nodes[i % 2 == 1 ? i + 1 : i - 1]);
    }
    return proof;
  }

  private Bytes32 leaf(Address provider) {
    RewardLedger.Account account = ledger.account(provider);
    Bytes words =
        Bytes.start().raw(new byte[12]).raw(provider).u256(account.amount()).u256(account.fees());
    return Keccak.hash(Keccak.hash(words.toArray()).toArray());
  }

  private static Bytes32 parent(Bytes32 left, Bytes32 right) {
    return left.compareTo(right) <= 0
        ? Keccak.hash(left.toArray(), right.toArray())
        : Keccak.hash(right.toArray(), left.toArray());
  }
}
