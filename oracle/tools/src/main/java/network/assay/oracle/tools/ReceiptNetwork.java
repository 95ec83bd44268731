package network.assay.oracle.tools;

import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.oracle.verify.receipt.ReceiptVerdict.Check;

/**
 * Checks that a receipt belongs to a network that the user trusts. Anyone can deploy the same
 * contracts with their own committee, and that network's receipts pass every other check, even on
 * chain. Only an address book or committee digest from the user distinguishes the networks.
 *
 * @param book the user's address book, which lists the trusted network's contract addresses
 */
record ReceiptNetwork(Receipt.Authenticated receipt, Optional<Deployment> book) {
  /** Checks the receipt against the address book. Returns empty if there is no address book. */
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

  /**
   * Returns the address book's committee digest if the receipt is from epoch 1, the only epoch that
   * an address book records.
   */
  private Optional<Bytes32> firstCommittee() {
    return book.filter(_ -> receipt.committee().epoch().equals("1"))
        .flatMap(Deployment::firstCommittee);
  }

  /**
   * Explains why the committee of an otherwise valid receipt is not trusted. Returns empty if the
   * committee is trusted.
   *
   * @param isNamed whether the user supplied the committee's digest
   * @param isOnChain whether the contract at the receipt's address has this committee
   */
  Optional<String> doubt(boolean isNamed, boolean isOnChain) {
    if (isNamed || firstCommittee().isPresent() || (book.isPresent() && isOnChain)) {
      return Optional.empty();
    }
    Receipt.Deployment at = receipt.deployment();
    return Optional.of(
        book.isPresent()
            ? "the address book does not have committee %s: check it on chain (--on-chain, or --rpc URL), or give its digest (--committee 0x…)"
                .formatted(receipt.committee().epoch())
            : "the receipt is valid for the network with market %s on chain %s, but anyone can deploy a network; to trust this one, give --network, its address book (--deployment FILE) or --committee 0x…"
                .formatted(at.market(), at.chainId()));
  }
}
