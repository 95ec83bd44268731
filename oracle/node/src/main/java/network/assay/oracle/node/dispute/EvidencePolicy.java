package network.assay.oracle.node.dispute;

import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.service.dispute.EvidenceAccess;
import network.assay.contracts.service.dispute.SignedStructs;
import network.assay.contracts.service.dispute.WatchGrant;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;

/**
 * Decides who may read a job's evidence, which contains the consumer's input. The checks make no
 * RPC request.
 */
final class EvidencePolicy {
  private final Chain chain;
  private final Eip712Domain domain;
  private final Address self;
  private final Set<Address> watchers;
  private final Map<Long, List<Address>> panels = new ConcurrentHashMap<>();

  /**
   * An authorized request for a job's evidence.
   *
   * @param isDevice whether the caller is the job's device and the job has an open appeal case
   */
  record Allowed(ReportedVerdict verdict, boolean isDevice) {}

  EvidencePolicy(Chain chain, Eip712Domain domain, Address self, Set<Address> watchers) {
    this.chain = chain;
    this.domain = domain;
    this.self = self;
    this.watchers = Set.copyOf(watchers);
  }

  /**
   * Records that the job has an open appeal case. The member list is empty until the panel is
   * selected.
   */
  void opened(long jobId, List<Address> members) {
    panels.put(jobId, members);
  }

  void closed(long jobId) {
    panels.remove(jobId);
  }

  boolean isOpen(long jobId) {
    return panels.containsKey(jobId);
  }

  /**
   * Returns the request's signer. Refuses the request if it is addressed to another oracle, has
   * expired, or expires too far in the future.
   */
  Address caller(SignedStruct signed) {
    EvidenceAccess access = EvidenceAccess.fromWords(Wire.words(signed).words());
    long remainingS = access.validUntil() - chain.head().timestampS();
    if (!access.oracle().equals(self)
        || remainingS < 0
        || remainingS > 2 * EvidenceAccess.VALID_S) {
      throw Refusal.invalid("WRONG_ACCESS", "The request is for another oracle or another time.");
    }
    return SignedStructs.signer(access, signed, domain).orElseThrow(EvidencePolicy::denied);
  }

  /**
   * Authorizes a request, and throws if the caller may not read the job's evidence.
   *
   * @param grant the consumer's signed permission for a watchtower; may be empty
   */
  Allowed check(SignedStruct signed, SignedStruct grant) {
    EvidenceAccess access = EvidenceAccess.fromWords(Wire.words(signed).words());
    Address caller = caller(signed);
    ReportedVerdict verdict =
        ReportedVerdict.of(chain, access.jobId())
            .orElseThrow(() ->
                Refusal.notNow(
                    "NO_VERDICT", "This oracle has seen no verdict of the job on chain."));
    List<Address> panel = panels.get(access.jobId());
    boolean isDevice = caller.equals(verdict.job().device());
    // The evidence reveals the result, so a consumer that was refunded does not get it.
    boolean isPayingConsumer =
        actsFor(verdict.shown().card().consumer(), caller, grant)
            && Findings.pays(verdict.shown().verdict());
    if (watchers.contains(caller)
        || isPayingConsumer
        || (panel != null && (isDevice || panel.contains(caller)))) {
      return new Allowed(verdict, isDevice && panel != null);
    }
    throw denied();
  }

  private boolean actsFor(Address consumer, Address caller, SignedStruct grant) {
    return caller.equals(consumer)
        || (!grant.getWords().isEmpty()
            && WatchGrant.consumer(grant, domain, caller, chain.head().timestampS())
                .filter(consumer::equals)
                .isPresent());
  }

  static Refusal denied() {
    return new Refusal(
        Status.Code.PERMISSION_DENIED,
        "NOT_ALLOWED",
        "Evidence is served only to a case's panel and provider, a paying consumer and its watchtowers, and keys in disputes.watchers.");
  }
}
