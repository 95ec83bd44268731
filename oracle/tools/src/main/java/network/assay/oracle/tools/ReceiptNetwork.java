package network.assay.oracle.tools;

import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.oracle.verify.receipt.ReceiptVerdict.Check;

/**
 * Whose network a receipt is of. Anybody can deploy the same contracts with a committee of his own,
 * whose receipts pass every other check, on the chain, too: only what the reader brings tells them
 * apart.
 *
 * @param book the reader's address book
 */
record ReceiptNetwork(Receipt.Authenticated receipt, Optional<Deployment> book) {
  /** Whether the receipt is of the address book's network; empty without one. */
  Optional<Check> check() {
    return book.map(known -> {
      String failure = "";
      try {
        failure = difference(known);
      } catch (ProtocolException e) {
        failure = String.valueOf(e.getMessage());
      }
      return new Check("network", failure.isEmpty(), failure);
    });
  }

  private String difference(Deployment known) {
    Receipt.Deployment got = receipt.deployment();
    Receipt.Deployment want =
        known.inReceipt(
            receipt.order().getOrDefault("lane", "").equals("1") ? 1 : 0,
            !got.meteredMarket().isEmpty());
    if (!got.equals(want)) {
      return "the address book has %s, the receipt %s".formatted(want, got);
    }
    Optional<Bytes32> first = firstCommittee();
    return first.isEmpty() || first.get().hex().equals(receipt.committee().digest())
        ? ""
        : "the address book's first committee is %s, the receipt's %s"
            .formatted(first.get(), receipt.committee().digest());
  }

  /** The address book's word on the receipt's committee: it knows the first one alone. */
  private Optional<Bytes32> firstCommittee() {
    return book.filter(_ -> receipt.committee().epoch().equals("1"))
        .flatMap(Deployment::firstCommittee);
  }

  /**
   * Why the committee could be anybody's, where it passed all checks; empty where it is known.
   *
   * @param isNamed the reader named its digest
   * @param isOnChain the chain has this committee at the receipt's address
   */
  Optional<String> doubt(boolean isNamed, boolean isOnChain) {
    if (isNamed || firstCommittee().isPresent() || (book.isPresent() && isOnChain)) {
      return Optional.empty();
    }
    Receipt.Deployment at = receipt.deployment();
    return Optional.of(
        book.isPresent()
            ? "the address book does not have committee %s: check it on chain (--rpc URL), or give its digest (--committee 0x…)"
                .formatted(receipt.committee().epoch())
            : "the receipt is valid for the network with market %s on chain %s, but anyone can deploy a network; to trust this one, give its address book (--deployment FILE) or --committee 0x…"
                .formatted(at.market(), at.chainId()));
  }
}
