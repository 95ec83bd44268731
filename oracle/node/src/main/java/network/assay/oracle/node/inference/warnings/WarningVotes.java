package network.assay.oracle.node.inference.warnings;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Gatherers;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.internal.PrecisionWarning;
import network.assay.contracts.protocol.inference.internal.WarningRules;
import network.assay.contracts.wire.SignedWarning;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Peers;
import network.assay.oracle.node.store.WarningStore.Seller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects 2f+1 signatures for each warning that is due, and delivers it to every member. An oracle
 * signs on its own strikes, or once f+1 members have signed, because one of them is honest.
 * Thread-safe.
 */
public final class WarningVotes {
  private static final Logger LOG = LoggerFactory.getLogger(WarningVotes.class);

  /** Own evidence, endorsements and delivery. */
  private static final int ROUNDS = 3;

  private final AuditContext context;
  private final Warnings warnings;
  private final Peers peers;

  /** The members that are known to hold a seller's warning. */
  private final Map<Seller, Set<Address>> informed = new ConcurrentHashMap<>();

  private final Set<Seller> asking = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean reviewing = new AtomicBoolean();
  private volatile long dueS;

  public WarningVotes(AuditContext context, Warnings warnings, Peers peers) {
    this.context = context;
    this.warnings = warnings;
    this.peers = peers;
  }

  /** Starts whatever is due. Does not wait. */
  public void onBlock(long nowS) {
    if (reviewing.compareAndSet(false, true)) {
      context.executor().execute(() -> review(nowS));
    }
  }

  private void review(long nowS) {
    try {
      if (!warnings.isEmpty() && (warnings.takeChange() || nowS >= dueS)) {
        dueS = nowS + context.view().deadlines().retryS();
        Set<Seller> open = warnings.review(nowS, context.chain().currentEpoch());
        informed.keySet().removeIf(seller -> warnings.find(seller).isEmpty());
        open.stream()
            .filter(asking::add)
            .forEach(seller -> context.executor().execute(() -> pursue(seller)));
      }
    } catch (RuntimeException e) {
      LOG.warn("The review of warnings failed and will be retried: {}", e.getMessage());
    } finally {
      reviewing.set(false);
    }
  }

  private void pursue(Seller seller) {
    try {
      SignedWarning known = proposal(seller);
      for (int round = 0; round < ROUNDS; round++) {
        known = askMembers(seller, warnings.find(seller).orElse(known));
        var _ = answer(known);
      }
    } catch (RuntimeException e) {
      LOG.debug("A warning of {} could not be agreed: {}", seller.provider(), e.getMessage());
    } finally {
      asking.remove(seller);
    }
  }

  private SignedWarning proposal(Seller seller) {
    return signed(
        new PrecisionWarning(
            seller.provider(), seller.model(), context.chain().currentEpoch(), freshUntilS()),
        List.of());
  }

  private long freshUntilS() {
    return context.view().nowS() + context.market().params().suspensionS();
  }

  /** Returns the warning with the signatures that it has gained. */
  private SignedWarning askMembers(Seller seller, SignedWarning known) {
    Set<Address> holders = informed.computeIfAbsent(seller, _ -> ConcurrentHashMap.newKeySet());
    Map<Address, Signature> signers = signers(known);
    context.chain().committee(context.chain().currentEpoch()).keys().stream()
        .filter(member -> !holders.contains(member))
        .gather(Gatherers.mapConcurrent(Committee.SIZE_MAX, member -> ask(member, known, holders)))
        .forEach(signers::putAll);
    return signed(Warnings.terms(known), signers.values());
  }

  /** Returns the member's signatures of this very warning, and keeps one that it already holds. */
  private Map<Address, Signature> ask(Address member, SignedWarning known, Set<Address> holders) {
    try {
      SignedWarning reply = peers.ask(member, () -> answer(known), stub -> stub.warn(known));
      if (reply.getWarning().isEmpty()) {
        return Map.of();
      }
      if (sellerOf(reply).equals(sellerOf(known)) && holdIfAgreed(reply)) {
        holders.add(member);
      }
      return reply.getWarning().equals(known.getWarning()) ? signers(reply) : Map.of();
    } catch (RuntimeException e) {
      LOG.debug("Oracle {} gave no answer about a warning: {}", member, e.getMessage());
      return Map.of();
    }
  }

  /** Answers a member, and trusts nothing in its message. */
  public SignedWarning answer(SignedWarning asked) {
    boolean _ = holdIfAgreed(asked);
    return warnings
        .find(sellerOf(asked))
        .or(() -> vote(asked))
        .orElseGet(SignedWarning::getDefaultInstance);
  }

  private Optional<SignedWarning> vote(SignedWarning asked) {
    PrecisionWarning terms = Warnings.terms(asked);
    if (terms.epoch() != context.chain().currentEpoch()
        || !context.isSeated(terms.epoch())
        || Math.abs(terms.untilS() - freshUntilS()) > WarningRules.GRACE_S) {
      return Optional.empty();
    }
    Set<Address> supporters = signers(asked).keySet();
    supporters.removeAll(context.chain().removedKeys());
    return warnings.isDue(sellerOf(asked)) || supporters.size() > committeeOf(terms).f()
        ? Optional.of(signed(terms, List.of(context.key().sign(terms.digest(context.domain())))))
        : Optional.empty();
  }

  /** One that is about to expire is not taken up again, because that would renew the allowance. */
  private boolean holdIfAgreed(SignedWarning message) {
    PrecisionWarning terms = Warnings.terms(message);
    long soonS = context.view().nowS() + 2 * WarningRules.GRACE_S;
    if (!terms.isCurrent(soonS, context.chain().currentEpoch())) {
      return false;
    }
    Collection<Signature> signatures = signers(message).values();
    boolean agreed = signatures.size() >= committeeOf(terms).quorum();
    if (agreed) {
      warnings.hold(sellerOf(message), signed(terms, signatures));
    }
    return agreed;
  }

  private Map<Address, Signature> signers(SignedWarning message) {
    PrecisionWarning terms = Warnings.terms(message);
    return terms.signers(
        committeeOf(terms),
        context.domain(),
        message.getSignaturesList().stream().map(ByteString::toByteArray));
  }

  private Committee committeeOf(PrecisionWarning terms) {
    return context.chain().committee(terms.epoch());
  }

  private Seller sellerOf(SignedWarning message) {
    PrecisionWarning terms = Warnings.terms(message);
    return warnings.seller(terms.provider(), terms.model());
  }

  private SignedWarning signed(PrecisionWarning terms, Collection<Signature> signatures) {
    return SignedWarning.newBuilder()
        .setMarket(ByteString.copyFrom(context.domain().verifyingContract().toArray()))
        .setWarning(ByteString.copyFrom(terms.words()))
        .addAllSignatures(
            signatures.stream().map(each -> ByteString.copyFrom(each.toArray())).toList())
        .build();
  }
}
