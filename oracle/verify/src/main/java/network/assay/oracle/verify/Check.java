package network.assay.oracle.verify;

/** The checks of a job's evidence. */
public enum Check {
  /** The bundle is canonically encoded and within its size limits. */
  BUNDLE(Kind.INTAKE),
  /** The job's on-chain state is RUNNING or COMMITTED, so it has not been reported yet. */
  JOB_STATE(Kind.INTAKE),
  /** The bundle's Order and Offer match the hashes that the job has on chain. */
  AGREEMENT(Kind.INTAKE),
  /** The specification matches the Order's hash, and this version can parse it. */
  SPECIFICATION(Kind.INTAKE),
  /** The device signed an Accept message for this job and this input. */
  ACCEPT(Kind.INTAKE),
  /** The device signed a WorkCommit (the Merkle roots of its work) that fits this job. */
  WORK_COMMIT(Kind.INTAKE),
  /** The input is the one that the specification names. */
  INPUT(Kind.INTAKE),
  /** The encrypted result matches the length and the root in the WorkCommit. */
  CIPHERTEXT(Kind.INTAKE),
  /** The container ran the ordered image, wrote the declared outputs and exited as required. */
  CONTAINER(Kind.INTAKE),
  /** The WorkCommit's seed, sizes and operands, and the result's size, match the matrix job. */
  MATRIX(Kind.INTAKE),
  /** The WorkCommit's number of checkpoints and the result's size match the training plan. */
  TRAINING(Kind.INTAKE),
  /** This oracle supports the verification grade that was ordered. */
  GRADE(Kind.DECISIVE),
  /** This oracle can run the model in the precision that was ordered. */
  MODEL(Kind.DECISIVE),
  /** The WorkCommit's numbers of passages (units) and tokens (rows) match the input. */
  COUNTS(Kind.DECISIVE),
  /** The device revealed the sampled values, with valid Merkle proofs against its WorkCommit. */
  OPENINGS(Kind.DECISIVE),
  /** The rows (or the chat answer) that the device revealed match the oracle's re-run. */
  ROWS(Kind.DECISIVE),
  /** The embeddings that the device revealed match the oracle's re-run. */
  EMBEDDINGS(Kind.DECISIVE),
  /** The provider is the one that the random draw chose for this replica (grade REPLICATED). */
  DRAWN(Kind.DECISIVE),
  /** A majority of replicas have this result. A differing replica is unpaid, but not slashed. */
  REPLICAS(Kind.BLAMELESS),
  /** The consumer signed an Acceptance of the result. Applies only to grade ACCEPTED. */
  ACCEPTANCE(Kind.DECISIVE),
  /** The TEE evidence is valid, if the grade requires it. */
  ATTESTATION(Kind.DECISIVE),
  /**
   * The job's telemetry batches are signed, and each contains the hash of the previous one. The
   * result is recorded, but does not affect pay.
   */
  TELEMETRY(Kind.INFORMATIVE),
  /** Re-running a sampled step of a program, or a whole training, gives the committed result. */
  RERUN(Kind.DECISIVE);

  private enum Kind {
    INTAKE,
    DECISIVE,
    BLAMELESS,
    INFORMATIVE
  }

  private final Kind kind;

  Check(Kind kind) {
    this.kind = kind;
  }

  /** Whether a bundle that fails this check is refused at intake, without a penalty. */
  public boolean isIntake() {
    return kind == Kind.INTAKE;
  }

  /** Whether this check's finding decides the verdict. */
  public boolean isDecisive() {
    return kind == Kind.DECISIVE || kind == Kind.BLAMELESS;
  }

  /** Whether failing this check proves fraud. */
  public boolean isProof() {
    return kind == Kind.DECISIVE;
  }
}
