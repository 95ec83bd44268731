package network.assay.oracle.inference.intake;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.oracle.inference.conversation.internal.PrefixChain;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.verify.Finding;

/**
 * The conditions under which oracles certify a response and accept its opening. A response that
 * breaks one is unpaid or counts as withheld, so a device runs {@link #checkOwn} on the final
 * bytes. Add a new condition to {@code checkAll}, and never in an oracle alone.
 */
public final class ResponseIntake {
  /** The reason of a fault that may lie in the checking node, such as a renderer that is down. */
  public static final String UNDECIDED = "CHECKS_UNDECIDED";

  /**
   * Why oracles refuse a response.
   *
   * @param reason the code of their refusal
   * @param problem completes the sentence "The response …"
   */
  public record Fault(String reason, String problem) {}

  private ResponseIntake() {}

  /** Everything that oracles check before they run the model, apart from the signatures. */
  public static Optional<Fault> check(
      SignedAnswer signed,
      InferenceParams params,
      Surcharge surcharge,
      int contextTokens,
      RequestCodec codec) {
    return checkAll(
        signed,
        params,
        surcharge,
        contextTokens,
        () -> checkHashes(signed),
        () -> signed.check(codec::check));
  }

  /**
   * The same for a device, which has just computed the hashes from these bytes.
   *
   * @param chain of the transcript's tokens, if the request is a conversation's turn
   */
  public static Optional<Fault> checkOwn(
      SignedAnswer signed,
      Optional<PrefixChain.Hashed> chain,
      InferenceParams params,
      Surcharge surcharge,
      int contextTokens,
      RequestCodec codec) {
    return checkAll(
        signed,
        params,
        surcharge,
        contextTokens,
        Optional::empty,
        () -> signed.check(codec::check, () -> chain));
  }

  private static Optional<Fault> checkAll(
      SignedAnswer signed,
      InferenceParams params,
      Surcharge surcharge,
      int contextTokens,
      Supplier<Optional<Fault>> hashes,
      Supplier<Finding> exactChecks) {
    return checkTerms(signed.session(), signed.request(), signed.response(), params, surcharge)
        .or(() -> checkContext(signed.request(), signed.response(), contextTokens))
        .or(() -> checkSize(signed.output().length, signed.transcript().length))
        .or(hashes)
        .or(() -> faultOf(exactChecks.get()));
  }

  public static Optional<Fault> checkTerms(
      InferenceSession session,
      InferenceRequest request,
      InferenceResponse response,
      InferenceParams params,
      Surcharge surcharge) {
    if (InferenceRules.ofFlags(request.flags()).isEmpty()) {
      return fault("UNKNOWN_RULES", "names rules that this node does not know");
    }
    if (!surcharge.isNone() && request.rules().version() < Surcharge.RULES_VERSION) {
      return fault("UNKNOWN_RULES", "names rules that do not know its model's surcharge");
    }
    BigInteger amount = response.fullPrice(session.prices());
    BigInteger fee = request.auditFee(params.auditFactor(), surcharge, amount, response.amount());
    if (!request.allowsAmount(session.prices(), response) || !response.auditFee().equals(fee)) {
      return fault(
          "WRONG_AMOUNT",
          "must cost " + amount + ", less any discount, with an audit fee of " + fee);
    }
    return response.total().compareTo(request.amountMax()) > 0
        ? fault("OVER_AMOUNT_MAX", "costs more than the request allows")
        : Optional.empty();
  }

  /** A longer response's re-run could only be inconclusive. Sealed ones are never re-run. */
  public static Optional<Fault> checkContext(
      InferenceRequest request, InferenceResponse response, int contextTokens) {
    return !request.sealed() && response.inputTokens() + response.outputTokens() > contextTokens
        ? fault(
            "CONTEXT_TOO_LONG",
            "is longer than the " + contextTokens + " tokens that can be audited")
        : Optional.empty();
  }

  public static Optional<Fault> checkSize(long outputBytes, long transcriptBytes) {
    return outputBytes + transcriptBytes > Answer.BYTES_MAX
        ? fault("TOO_LONG", "has more than " + Answer.BYTES_MAX + " bytes of output and transcript")
        : Optional.empty();
  }

  public static Optional<Fault> checkHashes(SignedAnswer signed) {
    Payload payload = signed.payload();
    boolean matches =
        payload.hash().equals(signed.request().payloadHash())
            && payload.commit(signed.output()).equals(signed.response().outputHash())
            && payload.commit(signed.transcript()).equals(signed.response().transcriptHash());
    return matches ? Optional.empty() : fault("WRONG_OPENING", "has other hashes than its opening");
  }

  private static Optional<Fault> faultOf(Finding finding) {
    return switch (finding) {
      case Finding.Accepted _ -> Optional.empty();
      case Finding.Rejected _ ->
          fault("CHECKS_FAIL", "fails the exact checks: " + finding.describe());
      case Finding.Inconclusive why -> fault(UNDECIDED, "cannot be checked: " + why.missing());
    };
  }

  private static Optional<Fault> fault(String reason, String problem) {
    return Optional.of(new Fault(reason, problem));
  }
}
