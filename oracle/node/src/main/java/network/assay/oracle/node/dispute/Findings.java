package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.VerdictCode;

/**
 * The evidence that a reviewer has collected about one verdict, and the conclusions that it
 * supports. A provider "opens" an oracle's random sample by sending the sampled data with its
 * proofs. The methods have no side effects.
 *
 * @param sampledSinceS the chain time at which the reviewer learned of each member's sample
 * @param unanswered why a committee member's evidence is missing, by member
 */
public record Findings(
    List<FileReview> files, Map<Address, Long> sampledSinceS, Map<Address, String> unanswered) {
  /** What the evidence supports. */
  public sealed interface Conclusion {
    String reason();

    /** The provider committed fraud, or withheld required evidence. */
    record Fraud(String reason) implements Conclusion {}

    /** The work is correct and earns {@code paid}, which is cumulative for a metered job. */
    record Correct(BigInteger paid, String reason) implements Conclusion {}

    /** The reported verdict is FRAUD, but no evidence supports it. */
    record Refuted(String reason) implements Conclusion {}

    /** The reported verdict neither pays nor slashes the provider, and no evidence refutes it. */
    record Unrefuted(String reason) implements Conclusion {}

    /** The evidence does not decide the case, or not yet. */
    record Undecided(String reason) implements Conclusion {}
  }

  public Findings {
    files = List.copyOf(files);
    sampledSinceS = Map.copyOf(sampledSinceS);
    unanswered = Map.copyOf(unanswered);
  }

  /**
   * Concludes from the available evidence only. Missing evidence does not count against any party.
   *
   * @param resultHash the result hash of the reported verdict
   */
  public Conclusion fromShown(VerdictCode verdict, Bytes32 resultHash) {
    return first(FileReview.Kind.FRAUD)
        .<Conclusion>map(proof -> new Conclusion.Fraud(proof.reason()))
        .or(() ->
            completeFile(verdict, resultHash, sampledSinceS.keySet())
                .map(file -> concludeFrom(verdict, file)))
        .orElseGet(() ->
            new Conclusion.Undecided(describeMissing(verdict, resultHash, sampledSinceS.keySet())));
  }

  /**
   * Concludes after the deadline for producing evidence. The provider must have opened every sample
   * that was known by {@code samplesUntilS}. Later samples are not required, because an oracle may
   * have delayed one to frame the provider.
   */
  public Conclusion afterDeadline(VerdictCode verdict, Bytes32 resultHash, long samplesUntilS) {
    Set<Address> required = requiredSamples(samplesUntilS);
    Optional<FileReview> complete = completeFile(verdict, resultHash, required);
    if (first(FileReview.Kind.FRAUD).isEmpty() && complete.isPresent()) {
      return concludeFrom(verdict, complete.get());
    }
    if (first(FileReview.Kind.FRAUD).or(() -> first(FileReview.Kind.UNVERIFIABLE)).isPresent()) {
      return fromShown(verdict, resultHash);
    }
    boolean withholds =
        files.stream().anyMatch(FileReview::isSampled)
            && files.stream().noneMatch(file -> file.opened().containsAll(required));
    if (pays(verdict) || withholds) {
      return new Conclusion.Fraud(
          "The provider withheld evidence. " + describeMissing(verdict, resultHash, required));
    }
    return verdict == VerdictCode.FRAUD
        ? new Conclusion.Refuted("The committee showed neither a wrong nor an unopened sample.")
        : new Conclusion.Unrefuted("No evidence showed that the work is correct or fraudulent.");
  }

  /**
   * Whether no complete evidence file answers all known samples yet. False if this node is unable
   * to verify the job.
   */
  public boolean isIncomplete(VerdictCode verdict, Bytes32 resultHash) {
    return first(FileReview.Kind.UNVERIFIABLE).isEmpty()
        && completeFile(verdict, resultHash, sampledSinceS.keySet()).isEmpty();
  }

  public static boolean pays(VerdictCode verdict) {
    return verdict == VerdictCode.OK || verdict == VerdictCode.PARTIAL;
  }

  private Set<Address> requiredSamples(long samplesUntilS) {
    return sampledSinceS.entrySet().stream()
        .filter(sample -> sample.getValue() <= samplesUntilS)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /**
   * Finds a complete evidence file that opens all given samples, if the work is sampled. A file is
   * complete if its review is CORRECT or INCONCLUSIVE; CORRECT is preferred. If the verdict pays
   * the provider, the file must also match {@code resultHash}.
   */
  private Optional<FileReview> completeFile(
      VerdictCode verdict, Bytes32 resultHash, Set<Address> samples) {
    return files.stream()
        .filter(FileReview::isComplete)
        .filter(file -> !file.isSampled() || file.opened().containsAll(samples))
        .filter(file -> !pays(verdict) || file.resultHash().equals(resultHash))
        .min(Comparator.comparing(FileReview::kind));
  }

  /**
   * Concludes from a complete file. Refuting a FRAUD verdict never pays the provider: the panel's
   * ruling is final, so the consumer would have no chance to dispute the result.
   */
  private static Conclusion concludeFrom(VerdictCode verdict, FileReview file) {
    if (verdict == VerdictCode.FRAUD) {
      return new Conclusion.Refuted("Every sample is opened, and none proves fraud.");
    }
    if (file.kind() == FileReview.Kind.CORRECT) {
      return new Conclusion.Correct(file.paid(), file.reason());
    }
    return new Conclusion.Undecided("The evidence is complete but inconclusive. " + file.reason());
  }

  private String describeMissing(VerdictCode verdict, Bytes32 resultHash, Set<Address> samples) {
    Optional<FileReview> unverifiable = first(FileReview.Kind.UNVERIFIABLE);
    if (unverifiable.isPresent()) {
      return "This node cannot verify the job. " + unverifiable.get().reason();
    }
    return files.stream()
        .filter(file -> !pays(verdict) || file.resultHash().equals(resultHash))
        .max(Comparator.comparingInt(file -> file.opened().size()))
        .map(file ->
            file.isSampled()
                ? "The best evidence opens %d of %d known samples. All, and at least 2f+1, must be opened."
                    .formatted(file.opened().size(), Math.max(samples.size(), file.opened().size()))
                : "The consumer's acceptance was not provided.")
        .orElse("No certified evidence of this result was provided.");
  }

  private Optional<FileReview> first(FileReview.Kind kind) {
    return files.stream().filter(file -> file.kind() == kind).findFirst();
  }
}
