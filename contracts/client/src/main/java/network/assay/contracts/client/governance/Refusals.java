package network.assay.contracts.client.governance;

import java.math.BigInteger;
import java.util.List;
import java.util.function.IntFunction;
import network.assay.contracts.client.send.RevertReason;

/** Explains the contract errors that governance commonly meets, in the units that it uses. */
final class Refusals {
  private Refusals() {}

  static String explain(RevertReason reason) {
    List<String> args = reason.args();
    IntFunction<String> share = i -> Units.percent(Long.parseLong(args.get(i)));
    IntFunction<String> time = i -> Units.duration(Long.parseLong(args.get(i)));
    IntFunction<String> dollars = i -> Units.dollars(new BigInteger(args.get(i)));
    return switch (reason.name() + "/" + args.size()) {
      case "WrongSum/2" ->
          "The three fee shares must add up to 100%%, but add up to %s. Set them together."
              .formatted(share.apply(0));
      case "ShareOutOfRange/4" ->
          "funds.%s must be from %s to %s, but is %s."
              .formatted(args.get(0), share.apply(2), share.apply(3), share.apply(1));
      case "DelayOutOfRange/3" ->
          "unbondingDelayS must be from %s to %s, but is %s."
              .formatted(time.apply(1), time.apply(2), time.apply(0));
      case "CreditTooSmall/3" ->
          "The treasury has %s, but this needs %s.".formatted(dollars.apply(1), dollars.apply(2));
      case "RemovedKey/1" -> "The key " + args.get(0) + " was removed and cannot be seated again.";
      case "NothingPending/0" -> "No reward root is pending.";
      case "MayNotVeto/1" -> args.get(0) + " does not have the emergency role.";
      case "FeedDecimalsChanged/3" ->
          "The feed %s has %s decimals, which cannot change. Give it another name."
              .formatted(args.get(0), args.get(2));
      case "TimelockUnexecutedPredecessor/1" -> "Execute the proposal " + args.get(0) + " first.";
      case "AccessControlUnauthorizedAccount/2", "AccessManagerUnauthorizedCancel/4" ->
          args.get(0) + " does not have the role for this.";
      case "FailedCall/0" -> "The contract rejects the call without a reason.";
      default -> "The contract rejects this with " + reason + ".";
    };
  }
}
