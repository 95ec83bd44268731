package network.assay.oracle.tools.attest;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Hashes;

/** Verifies evidence, and finds the collateral that the result does not depend on. */
final class CollateralUse {
  private static final int REPEATS_MAX = 128;

  private final Evidence evidence;
  private final Collateral collateral;
  private final BiFunction<Evidence, Collateral, Appraisal> verifier;
  private final Appraisal appraisal;

  /** Hashes of all that the verifier was given, by a lookup or as an attachment. */
  private final Set<String> offered = new HashSet<>();

  /** Hashes of the items that were the only result of a lookup. These count as used. */
  private final Set<String> onlyResults = new HashSet<>();

  CollateralUse(
      Evidence evidence,
      Collateral collateral,
      BiFunction<Evidence, Collateral, Appraisal> verifier) {
    this.evidence = evidence;
    this.collateral = collateral;
    this.verifier = verifier;
    evidence.attachments().forEach(bytes -> offered.add(Hashes.sha256Hex(bytes)));
    appraisal = verifier.apply(evidence, this::recordLookup);
  }

  private List<Collateral.Item> recordLookup(Collateral.Kind kind, String key) {
    List<Collateral.Item> found = collateral.find(kind, key);
    found.forEach(item -> offered.add(item.sha256()));
    // Any certificate of an unknown kind is filed as a TPM's, so that lookup shows nothing.
    if (found.size() == 1 && kind != Collateral.Kind.TPM_AK_CHAIN) {
      onlyResults.add(found.getFirst().sha256());
    }
    return found;
  }

  Appraisal appraisal() {
    return appraisal;
  }

  /**
   * The files that no check used. Where the verifier had a choice, it runs again without the file.
   * Unused files stay out of later runs, so only one of two equivalent files is listed.
   *
   * @param files the hashes of each file's items, by file name
   */
  List<String> unused(Map<String, Set<String>> files) {
    List<String> unused = new ArrayList<>();
    Set<String> dropped = new HashSet<>();
    int repeats = 0;
    for (Map.Entry<String, Set<String>> file : files.entrySet()) {
      Set<String> items = file.getValue();
      if (Collections.disjoint(items, offered)
          || (Collections.disjoint(items, onlyResults)
              && repeats++ < REPEATS_MAX
              && isSameWithout(hash -> items.contains(hash) || dropped.contains(hash)))) {
        unused.add(file.getKey());
        dropped.addAll(items);
      }
    }
    return unused;
  }

  private boolean isSameWithout(Predicate<String> isDropped) {
    List<byte[]> attachments =
        evidence.attachments().stream()
            .filter(bytes -> !isDropped.test(Hashes.sha256Hex(bytes)))
            .toList();
    Collateral rest =
        (kind, key) ->
            collateral.find(kind, key).stream()
                .filter(item -> !isDropped.test(item.sha256()))
                .toList();
    try {
      Appraisal other =
          verifier.apply(new Evidence(evidence.family(), evidence.raw(), attachments), rest);
      return other.claims().equals(appraisal.claims())
          && other.facts().validUntil().equals(appraisal.facts().validUntil());
    } catch (AttestException incomplete) {
      return false;
    }
  }
}
