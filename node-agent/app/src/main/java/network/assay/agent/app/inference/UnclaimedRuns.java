package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Checks a run's length, and what a turn says that its run has cost. Turns share one draw by that
 * figure, so a consumer that understated it could make one draw forfeit many times the cover. A
 * draw lies within one window, so only the turns that are in no window yet matter. Thread-safe.
 */
final class UnclaimedRuns {
  private record Run(Bytes32 session, long number) {}

  private final Map<Run, BigInteger> spent = new HashMap<>();
  private final Map<Run, Integer> turns = new HashMap<>();
  private final Set<Run> running = new HashSet<>();

  /**
   * Holds a turn's run until the turn is stored or refused.
   *
   * @throws RequestRefused with the code on which a client starts a new run
   */
  synchronized Place enter(InferenceRequest request) {
    if (request.turn().isEmpty()) {
      return () -> {};
    }
    ConversationTurn turn = request.turn().get();
    Run run = new Run(request.session(), turn.run());
    if (turns.getOrDefault(run, 0) >= ConversationTurn.RUN_TURNS_MAX) {
      throw RequestRefused.invalid(
          "run", "A run has at most " + ConversationTurn.RUN_TURNS_MAX + " turns.");
    }
    if (turn.runSpent().compareTo(spent.getOrDefault(run, BigInteger.ZERO)) < 0
        || !running.add(run)) {
      throw new RequestRefused(
          409,
          Conversations.NOT_CACHED,
          "runSpent",
          "A run's turns must follow each other, and runSpent must include all earlier ones.");
    }
    return () -> leave(run);
  }

  private synchronized void leave(Run run) {
    running.remove(run);
  }

  synchronized void add(ServedResponse served) {
    InferenceRequest request = served.request();
    request
        .turn()
        .ifPresent(turn -> {
          Run run = new Run(request.session(), turn.run());
          spent.merge(run, turn.runSpent().add(served.response().amount()), BigInteger::max);
          turns.merge(run, 1, Integer::sum);
        });
  }

  synchronized void replace(List<ServedResponse> unclaimed) {
    spent.clear();
    turns.clear();
    unclaimed.forEach(this::add);
  }
}
