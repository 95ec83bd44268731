package network.assay.agent.execute;

/** A job's phase in the agent. A successful job passes through its phases in this order. */
public enum Phase {
  /** The job is assigned to our offer on chain. The agent fetches and verifies the input. */
  ASSIGNED,
  /** The input is valid, and the agent is submitting its Accept. */
  ACCEPTING,
  /** The job is RUNNING on chain. The agent collects the oracles' nonces. */
  ACCEPTED,
  /** The work is running, and telemetry is being recorded. */
  EXECUTING,
  /** The WorkCommit is signed. The agent uploads evidence and the values that oracles sample. */
  COMMITTED,
  /** A verdict is on chain. Evidence is kept until the verdict is final and the pay is claimed. */
  REPORTED,
  /** The agent cannot complete the job, and is submitting a Fail. */
  FAILING,
  /** The job is refunded but can still be judged FRAUD, so evidence and locked stake are kept. */
  LIABLE,
  CLOSED
}
