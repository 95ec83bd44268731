package network.assay.oracle.node.inference.audit;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.evidence.SignedWords;
import network.assay.oracle.node.evidence.Wire;

/**
 * The vote of an oracle that has not loaded the model, and of every oracle once a split vote is
 * overdue. It accepts a failure that f+1 members have signed, because one of them is honest.
 * Otherwise one colluder among the 2f+1 oracles that certified a window could block every failure.
 * Pure.
 *
 * @param removed keys whose votes no longer count
 * @param domain the InferenceMarket's
 */
public record Endorsement(Committee committee, Set<Address> removed, Eip712Domain domain) {
  /** The first failure among these votes that f+1 members have signed. */
  public Optional<AuditFailure> of(List<SignedStruct> votes) {
    Map<AuditFailure, Set<Address>> signers = new HashMap<>();
    for (SignedStruct vote : votes.subList(0, Math.min(votes.size(), committee.n()))) {
      SignedWords signed = Wire.words(vote);
      AuditFailure failure = AuditFailure.fromWords(signed.words());
      Set<Address> members = signers.computeIfAbsent(failure, _ -> new HashSet<>());
      Secp256k1.recover(failure.digest(domain), signed.signature())
          .filter(key -> committee.indexOf(key) >= 0 && !removed.contains(key))
          .ifPresent(members::add);
      if (members.size() > committee.f()) {
        return Optional.of(failure);
      }
    }
    return Optional.empty();
  }
}
