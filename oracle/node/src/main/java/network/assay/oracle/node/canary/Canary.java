package network.assay.oracle.node.canary;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.VerdictCode;

/**
 * The outcome of one canary, a job with a known verdict that tests whether oracles verify.
 *
 * @param right the correct verdict
 * @param decided the committee's verdict on chain, or empty if there is none yet
 * @param members the members of the job's committee, in committee order
 */
public record Canary(
    String jobId,
    VerdictCode right,
    Optional<VerdictCode> decided,
    List<Member> members,
    Evidence evidence) {
  public Canary {
    members = List.copyOf(members);
  }

  /** The assessment of a committee member, based on what it signed. */
  public enum Standing {
    RIGHT,
    /** Signed OK for a wrong result, which proves that it did not verify. */
    UNVERIFIED,
    /** Signed another incorrect verdict. This is suspicious but proves nothing. */
    WRONG,
    /** Reports that it verified the job, but only after the others had decided. */
    LATE,
    /** No member received a signed verdict from it before the decision. */
    SILENT
  }

  /**
   * The assessment of one committee member.
   *
   * @param said the verdict that it signed; empty if there is none or its hash is not recognised
   */
  public record Member(Address oracle, Standing standing, Optional<VerdictCode> said) {}

  /**
   * The data needed to repeat the assessment, as 0x-prefixed hex.
   *
   * @param bundle the evidence that the device signed
   * @param result the result's one leaf, which the bundle commits to
   * @param observations {@code ObservationLists} of contracts/wire, with the oracles' signatures
   */
  public record Evidence(String bundle, String result, String observations) {}

  /** Whether the committee as a whole has decided something else than what is right. */
  @JsonIgnore
  public boolean isDecidedWrongly() {
    return decided.filter(code -> code != right).isPresent();
  }
}
