package network.assay.contracts.protocol;

/** The committee's verdict on a job. docs/PROTOCOL.md §2 gives the payments for each. */
public enum VerdictCode {
  OK(1),
  PARTIAL(2),
  FAILED(3),
  FRAUD(4),
  NO_EVIDENCE(5),
  CHECKPOINT(6),
  INCONCLUSIVE(7);

  private final int code;

  VerdictCode(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  public static VerdictCode of(int code) {
    for (VerdictCode value : values()) {
      if (value.code == code) {
        return value;
      }
    }
    throw new ProtocolException("UNKNOWN_VERDICT", "a code from 1 to 7", code);
  }
}
