package network.assay.agent.app.trial;

import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.PortException;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.workload.Engine;

/** Runs trials for an agent that is selling. */
public interface Trials {
  /** One trial. It needs the engine only for its first step, and pays only in its second. */
  interface Attempt {
    /** The long prompt is about as long as those that failed, if that exceeds its usual length. */
    List<TrialAnswer> answer(Engine engine, int failedTokens);

    /**
     * Returns why the oracles do not allow the tier {@code full}; empty if they do.
     *
     * @throws PortException if they have not decided
     */
    Optional<String> audit(List<TrialAnswer> answers) throws PortException, InterruptedException;
  }

  /**
   * Sends no transaction.
   *
   * @throws PortException if too few oracles have the model, or the agent cannot pay
   */
  Attempt prepare(ListedModel model) throws PortException;
}
