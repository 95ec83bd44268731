package network.assay.oracle.node.evidence;

import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.store.CaseStore;
import network.assay.oracle.node.store.CaseStore.CaseRow;
import network.assay.oracle.node.store.EvidenceStore;

/**
 * Takes openings for closed cases, until their evidence is deleted. A provider that returns after a
 * FRAUD verdict needs them for its appeal. Can be called from any thread.
 */
final class LateOpenings {
  private final Transactions store;
  private final Chain chain;

  LateOpenings(Transactions store, Chain chain) {
    this.store = store;
    this.chain = chain;
  }

  /** The samples of a closed case that have no opening here. */
  List<SignedStruct> unopened(long jobId) {
    return store.inTransaction(tx ->
        facts(tx, jobId).map(facts -> samples(tx, facts).unopenedReveals()).orElse(List.of()));
  }

  /** Stores an opening of a closed case, and returns false if there is no such case. */
  boolean take(long jobId, OpeningMessage message, Predicate<CaseFacts> hasFiles) {
    Optional<CaseFacts> facts = store.inTransaction(tx -> facts(tx, jobId));
    if (facts.filter(hasFiles).isEmpty()) {
      return false;
    }
    CheckedOpening opening = EvidenceChecks.opening(message, facts.get(), chain.domains());
    int members = chain.committee(facts.get().epoch()).n();
    boolean _ = store.inTransaction(tx -> samples(tx, facts.get()).store(tx, opening, members));
    return true;
  }

  private Samples samples(Connection tx, CaseFacts facts) {
    return Samples.load(tx, facts, chain.domains().ofMarket());
  }

  private static Optional<CaseFacts> facts(Connection tx, long jobId) {
    return CaseStore.get(tx, jobId)
        .filter(LateOpenings::mayLackOpenings)
        .filter(_ -> EvidenceStore.certificate(tx, jobId).isPresent())
        .flatMap(row ->
            EvidenceStore.bundle(tx, jobId, row.bundleHash())
                .map(bytes ->
                    CaseFacts.of(row.epoch(), row.bundleHash(), EvidenceBundle.parse(bytes))));
  }

  /** Every other verdict of this oracle needed all openings, so the bundle need not be read. */
  private static boolean mayLackOpenings(CaseRow row) {
    return row.closed() && (row.verdict() == null || row.verdict().code() == VerdictCode.FRAUD);
  }
}
