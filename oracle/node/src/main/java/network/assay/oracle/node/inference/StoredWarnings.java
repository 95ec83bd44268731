package network.assay.oracle.node.inference;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.internal.PrecisionWarning;
import network.assay.contracts.wire.SignedWarning;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.store.WarningStore;

/**
 * Serves the warnings that release 0.5.0 stored, until they expire. They change no vote, but keep a
 * warned agent of that release at the tier {@code reduced}.
 */
final class StoredWarnings {
  private final AuditContext context;
  private final List<SignedWarning> stored;

  StoredWarnings(AuditContext context) {
    Address market = context.domain().verifyingContract();
    this.context = context;
    this.stored =
        context.store().inTransaction(tx -> WarningStore.all(tx, market)).stream()
            .map(bytes -> Messages.stored(SignedWarning.parser(), bytes))
            .toList();
  }

  Stream<SignedWarning> ofDevice(Address device) {
    return current()
        .filter(each ->
            context.view().findProvider(device).equals(Optional.of(terms(each).provider())));
  }

  /** The warning for the same market, provider and model. */
  Stream<SignedWarning> matching(SignedWarning asked) {
    return current()
        .filter(each -> each.getMarket().equals(asked.getMarket()))
        .filter(each -> terms(each).provider().equals(terms(asked).provider()))
        .filter(each -> terms(each).model().equals(terms(asked).model()));
  }

  private Stream<SignedWarning> current() {
    return stored.stream()
        .filter(
            each -> terms(each).isCurrent(context.view().nowS(), context.chain().currentEpoch()));
  }

  private static PrecisionWarning terms(SignedWarning signed) {
    return PrecisionWarning.fromWords(signed.getWarning().toByteArray());
  }
}
