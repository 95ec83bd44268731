package network.assay.contracts.cli;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;

/** Names a wrong clock. A coordinator refuses an agent whose clock is a minute off. */
final class ClockCheck {
  private static final long SKEW_MAX_S = 30;
  private static final int BLOCK_WAIT_S = 15;

  private ClockCheck() {}

  /** Of two clocks that differ, the one further from the chain's time is wrong. */
  static CheckResult againstCoordinator(long ownS, long coordinatorS, long chainS) {
    long skewS = Math.abs(ownS - coordinatorS);
    if (skewS <= SKEW_MAX_S) {
      return new CheckResult.Accepted("clocks", "this machine agrees with the coordinator");
    }
    String whose =
        Math.abs(ownS - chainS) > Math.abs(coordinatorS - chainS)
            ? "this machine's"
            : "the coordinator's";
    return new CheckResult.Rejected(
        "clocks",
        "%s clock %d s off".formatted(whose, skewS),
        "at most %d s; its operator must turn on NTP".formatted(SKEW_MAX_S));
  }

  /** Explains a head whose age is implausible. An old head is watched for a successor. */
  static String explain(RpcEndpoints rpc, BlockHeader head) {
    BlockHeader newest = head;
    for (int i = 0; i < BLOCK_WAIT_S && ageS(head) > 0 && newest.number() == head.number(); i++) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      newest = rpc.read("the head", RpcNode::head);
    }
    long ageS = ageS(newest);
    if (ageS < -SKEW_MAX_S) {
      return "this machine's clock is %d s behind the chain; turn on NTP".formatted(-ageS);
    }
    return newest.number() > head.number() && ageS > SKEW_MAX_S
        ? "this machine's clock is %d s ahead of the chain, unless the endpoint is still syncing; turn on NTP"
            .formatted(ageS)
        : "the chain has stopped (normal for an idle development chain)";
  }

  private static long ageS(BlockHeader block) {
    return Instant.now().getEpochSecond() - block.timestampS();
  }
}
