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
    /** The member signed OK for a wrong result, which proves that it did not verify the job. */
    UNVERIFIED,
    /** The member signed any other incorrect verdict, which does not prove that it skipped work. */
    WRONG,
    /** The member reports that it verified the job, but no signed verdict was found. */
    LATE,
    /**
     * No signed verdict of the member was found, and it does not report having verified the job.
     */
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
   * @param result the job's result, a single encoded embedding
   * @param observations the oracles' signed verdicts, as a protobuf {@code ObservationLists}
   */
  public record Evidence(String bundle, String result, String observations) {}

  @JsonIgnore
  public boolean isDecidedWrongly() {
    return decided.filter(code -> code != right).isPresent();
  }
}
