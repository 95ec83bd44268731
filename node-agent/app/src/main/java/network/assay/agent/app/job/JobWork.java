package network.assay.agent.app.job;

import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.EntryOpening;

/**
 * The workload-specific part of a job. All progress is stored in the journal, so a new instance
 * continues the work after a restart.
 */
interface JobWork {

  static JobWork of(Ticket ticket, Ports ports) {
    return switch (ticket.spec().kind()) {
      case EMBEDDINGS -> new BuiltInEmbeddingsWork(ticket, ports);
      case CONTAINER ->
          ticket.spec().has(ContainerFeature.RENTAL)
              ? new RentalWork(ticket, ports)
              : ticket.spec().isReplayed()
                  ? new ProgramWork(ticket, ports)
                  : new ContainerWork(ticket, ports);
      case MATRIX -> new BuiltInMatrixWork(ticket, ports);
      case TRAINING -> new BuiltInTrainingWork(ticket, ports);
      case CHAT -> new BuiltInChatWork(ticket, ports);
    };
  }

  /**
   * Returns why the input is unusable, or empty if it is valid. Called before the Accept.
   *
   * @param input an input whose length and content root match the specification
   */
  Optional<String> unusable(byte[] input) throws WorkRefusedException;

  /**
   * Runs the part of the work that is not yet in the journal.
   *
   * @throws WorkRefusedException if the work is impossible or failed, which fails the job
   * @throws PortException if the machine failed, so that the outcome is unknown and the call is
   *     retried
   */
  WorkOutcome run(LiveLog log) throws WorkRefusedException, PortException, InterruptedException;

  /** Returns the values for the WorkCommit of the finished work. */
  Made made();

  /**
   * The parts of a WorkCommit that depend on the work.
   *
   * @param plaintext the result before it is sealed
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  record Made(
      Bytes32 seed,
      int units,
      int rows,
      Bytes32 operandRoot,
      Bytes32 workRoot,
      Bytes32 plaintextRoot,
      byte[] plaintext) {}

  /** Returns the workload's own evidence, which is section 13 of the bundle. It may be empty. */
  default byte[] section() {
    return new byte[0];
  }

  /**
   * Returns the sampled values and their proofs for all seeds. If {@link #opensOneSample} is true,
   * it uses only the first seed.
   */
  byte[] opening(WorkCommit commit, List<Bytes32> seeds);

  /** Returns whether {@link #opening} handles only one seed per call. */
  default boolean opensOneSample() {
    return false;
  }

  /** Stops the work when its paid time is over. {@link #run} then returns the partial result. */
  default void end() throws PortException {}

  /** Returns one entry of the matrix product with its proofs, to answer an on-chain demand. */
  default EntryOpening entry(int round, int i, int j) throws PortException {
    throw new PortException("only matrix work has entries that can be demanded");
  }

  /** Uploads the large output files. Call it before delivering the result that refers to them. */
  default void deliver() throws PortException {}

  default void stop() throws PortException {}

  /** Removes the work's data outside the journal. */
  default void forget() throws PortException {}
}
