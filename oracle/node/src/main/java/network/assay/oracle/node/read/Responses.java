package network.assay.oracle.node.read;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * The response bodies of the read-only API. Ids and amounts (in token base units) are decimal
 * strings, and times are Unix seconds of chain time.
 */
public final class Responses {
  private Responses() {}

  /** An error, as in RFC 9457. */
  public record Problem(String type, String title, int status, String reason, String detail) {
    static Problem of(int status, String reason, String detail) {
      String title = reason.toLowerCase(Locale.ROOT).replace('_', ' ');
      return new Problem("about:blank", title, status, reason, detail);
    }
  }

  /** A job's verdict, with the provider's total pay and the hash of the result. */
  public record Verdict(String code, String paid, Bytes32 resultHash) {}

  /** How one oracle's observation of a job compares with the committee's decision. */
  public enum View {
    /** The same verdict and the same evidence as in the decision. */
    AGREED,
    /** The same verdict, but based on different evidence. */
    OTHER_EVIDENCE,
    OTHER_VERDICT,
    /** The signature is not a committee member's, so the peer that sent it is faulty. */
    UNSIGNED
  }

  /** One oracle's verdict on a job, its attempt number, and how it compares with the decision. */
  public record Observed(Optional<Address> oracle, long attempt, View view) {}

  /**
   * The consensus decision that contains a job, and the job's index in it.
   *
   * @param round the consensus round in which 2f+1 oracles agreed, counted from 0
   * @param agreedBy the oracles whose COMMIT votes prove the decision
   */
  public record Decided(
      long epoch, long height, long round, int index, int count, List<Address> agreedBy) {}

  /**
   * The job's Merkle leaf and its proof against the report's evidence root.
   *
   * @param leaf the leaf's data in hex; empty if this oracle had different evidence or none
   * @param path the sibling hashes, from the leaf to the root
   */
  public record Evidence(
      Bytes32 bundleHash,
      Optional<String> leaf,
      Bytes32 leafHash,
      List<Bytes32> path,
      Bytes32 root) {}

  /** A position on chain. {@code transaction} is empty if this node did not store the hash. */
  public record Place(long block, long atS, String transaction) {}

  public record Event(String name, Place place, Map<String, Object> values) {}

  /**
   * Everything that this oracle knows about a job.
   *
   * @param phase UNKNOWN, EVIDENCE, DRAWN, OPENED, OBSERVED, DECIDED or REPORTED
   * @param verdict the committee's verdict
   * @param own this oracle's own verdict, which {@code findings} explains
   */
  public record Job(
      String jobId,
      String phase,
      String note,
      Optional<Verdict> verdict,
      Optional<Verdict> own,
      List<String> findings,
      Optional<Decided> decided,
      List<Observed> observed,
      Optional<Evidence> evidence,
      Optional<Place> report,
      List<Event> events) {}

  public record Entry(String jobId, Verdict verdict, Bytes32 leafHash) {}

  /** A report: the verdicts on which the committee agreed in one consensus decision. */
  public record Report(
      long epoch,
      long height,
      long round,
      List<Address> agreedBy,
      long observedAtS,
      long validUntilS,
      Bytes32 digest,
      Bytes32 verdictsHash,
      Bytes32 evidenceRoot,
      Optional<Place> place,
      List<Entry> jobs) {}

  /** A page of reports, newest first. Pass {@code next} as {@code before} for the next page. */
  public record Reports(List<Report> reports, Optional<String> next) {}

  /** The oracles of an epoch, and how many signatures a report needs. */
  public record Committee(long epoch, int quorum, List<Member> members) {}

  /** An oracle's signing key, and the SHA-256 of its TLS key. */
  public record Member(Address oracle, Bytes32 tlsPin) {}
}
