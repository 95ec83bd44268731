package network.assay.oracle.verify;

/** The checks of a job's evidence. */
public enum Check {
  /** The bundle is canonically encoded and within its size limits. */
  BUNDLE(Kind.INTAKE),
  /** The job's on-chain state is RUNNING or COMMITTED, so it has not been reported yet. */
  JOB_STATE(Kind.INTAKE),
  /** The order and offer are those the job was opened with. */
  AGREEMENT(Kind.INTAKE),
  /** The specification matches the Order's hash, and this version can parse it. */
  SPECIFICATION(Kind.INTAKE),
  /** The device accepted this job with its input. */
  ACCEPT(Kind.INTAKE),
  /** The device committed to work for this job. */
  WORK_COMMIT(Kind.INTAKE),
  /** The input is the one that the specification names. */
  INPUT(Kind.INTAKE),
  /** The sealed result is the one committed to. */
  CIPHERTEXT(Kind.INTAKE),
  /** The container's evidence matches the declared image and outputs, with a payable exit code. */
  CONTAINER(Kind.INTAKE),
  /** Seed, size, operands and result of matrix work are those of the job. */
  MATRIX(Kind.INTAKE),
  /** The commit has the expected number of training states, and the last one is the result. */
  TRAINING(Kind.INTAKE),
  /** This build verifies the grade that was ordered. */
  GRADE(Kind.DECISIVE),
  /** This oracle can run the model in the precision that was ordered. */
  MODEL(Kind.DECISIVE),
  /** The committed numbers of units and rows match the input. */
  COUNTS(Kind.DECISIVE),
  /** The sampled values were opened, with valid proofs against the committed roots. */
  OPENINGS(Kind.DECISIVE),
  /** The opened rows match the oracle's re-run. */
  ROWS(Kind.DECISIVE),
  /** The opened embeddings match the oracle's re-run. */
  EMBEDDINGS(Kind.DECISIVE),
  /** The device was randomly selected for its seat. Applies only to grade REPLICATED. */
  DRAWN(Kind.DECISIVE),
  /** A majority of replicas have this result. One that differs is not paid, but is not slashed. */
  REPLICAS(Kind.BLAMELESS),
  /** The consumer signed an Acceptance of the result. Applies only to grade ACCEPTED. */
  ACCEPTANCE(Kind.DECISIVE),
  /** The TEE evidence is valid, if the grade requires it. */
  ATTESTATION(Kind.DECISIVE),
  /** The job's telemetry batches form a chain. This affects the evidence leaf, but not the pay. */
  TELEMETRY(Kind.INFORMATIVE),
  /** Re-running a program's unit, or a whole built-in training, gives the committed result. */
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
