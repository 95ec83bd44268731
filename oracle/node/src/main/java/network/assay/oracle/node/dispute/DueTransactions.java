package network.assay.oracle.node.dispute;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.dispute.CaseSteps;
import network.assay.contracts.service.dispute.Retries;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.GasAllowance;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends permissionless transactions once they are due. Nodes wait for staggered numbers of polling
 * rounds, so that usually only one node pays gas. The wait also lets the challenger or the
 * coordinator send first.
 */
final class DueTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(DueTransactions.class);
  private static final int NON_MEMBER_DELAY_SPREAD = 8;

  private final Retries sender;
  private final GasAllowance gasAllowance;
  private final Chain chain;
  private final Address self;
  private final Map<Long, Map<String, Integer>> roundsWaited = new ConcurrentHashMap<>();

  DueTransactions(Retries sender, GasAllowance gasAllowance, Chain chain, Address self) {
    this.chain = chain;
    this.self = self;
    this.sender = sender;
    this.gasAllowance = gasAllowance;
  }

  /**
   * Sends the step's transaction after waiting {@code graceRounds} plus this node's extra rounds,
   * if the gas allowance permits. Call this method once per round while the step is due.
   */
  void offer(long jobId, CaseSteps.Step step, int graceRounds) {
    int extraRounds = extraRounds(step.purpose());
    int rounds =
        roundsWaited
            .computeIfAbsent(jobId, _ -> new HashMap<>())
            .merge(step.purpose(), 1, Integer::sum);
    if (rounds > graceRounds + extraRounds && gasAllowance.closed().isEmpty()) {
      sender.send(step.purpose(), step.intent());
      LOG.info("Sent {}.", step.purpose());
    }
  }

  /**
   * Returns the number of extra rounds that this node waits. Each committee member gets a different
   * number, and nodes outside the committee wait longer than all members.
   */
  private int extraRounds(String purpose) {
    Committee committee = chain.committee(chain.currentEpoch());
    int index = committee.indexOf(self);
    return index < 0
        ? committee.n() + Math.floorMod((self + purpose).hashCode(), NON_MEMBER_DELAY_SPREAD)
        : Math.floorMod(purpose.hashCode() + (long) index, committee.n());
  }

  void forget(long jobId) {
    roundsWaited.remove(jobId);
  }
}
