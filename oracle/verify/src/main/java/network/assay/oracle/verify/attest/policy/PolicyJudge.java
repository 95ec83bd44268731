package network.assay.oracle.verify.attest.policy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Claim;
import network.assay.oracle.verify.attest.Claim.Outcome;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Expectations;
import network.assay.oracle.verify.attest.Facts;
import network.assay.oracle.verify.attest.Family;
import org.jspecify.annotations.Nullable;

/**
 * Applies a policy to a verifier's appraisal. The verifier's claims (the results of its checks) and
 * the policy's claims together decide whether the evidence is accepted. A policy may waive expired
 * manifest signers and missing revocation data.
 */
public final class PolicyJudge {
  private PolicyJudge() {}

  /**
   * Applies the policy to an appraisal.
   *
   * @param expectations the values that the verifier was asked to check
   * @return the appraisal with the policy's claims added and its finding recomputed
   */
  public static Appraisal judge(
      Appraisal appraisal, PolicyDocument policy, Expectations expectations, Instant at) {
    Family family = appraisal.family();
    @Nullable FamilyRules rules = policy.families().get(family);
    Claims claims = new Claims();
    if (rules == null) {
      claims.fails("policy.family", family.label(), "a family that " + policy.name() + " names");
      appraisal.claims().forEach(claim -> add(claims, claim));
      return appraisal.withClaims(claims);
    }
    appraisal.claims().forEach(claim -> add(claims, waived(claim, rules)));
    debug(appraisal.facts(), rules, claims);
    advisories(appraisal, rules, claims);
    grade(gradeOf(appraisal, rules, policy), policy, claims);
    freshness(appraisal.facts(), rules, expectations, at, claims);
    references(appraisal.facts(), rules, claims);
    appraisal.underlying().ifPresent(below -> underlying(below, policy, claims));
    return appraisal.withClaims(claims);
  }

  /**
   * Applies the policy to the TEE quote that vouches for a virtual TPM or an event log. Such
   * evidence is only as trustworthy as that quote.
   */
  private static void underlying(Appraisal below, PolicyDocument policy, Claims claims) {
    FamilyRules rules = policy.families().get(below.family());
    // If the policy has no rules for this family, its verifier has already recorded a failure.
    if (rules != null) {
      Claims own = new Claims();
      advisories(below, rules, own);
      references(below.facts(), rules, own);
      String prefix = below.family().label() + ".";
      own.list()
          .forEach(claim ->
              add(
                  claims,
                  new Claim(prefix + claim.name(), claim.outcome(), claim.got(), claim.want())));
    }
    below.underlying().ifPresent(next -> underlying(next, policy, claims));
  }

  private static void add(Claims claims, Claim claim) {
    claims.addAll(List.of(claim));
  }

  /**
   * Turns a claim about an expired manifest signer or missing revocation data into a passing claim,
   * if the policy allows that defect. Returns any other claim unchanged.
   */
  private static Claim waived(Claim claim, FamilyRules rules) {
    String name = claim.name();
    boolean expired =
        rules.expiredRimSigners()
            && claim.outcome() == Outcome.FAILS
            && name.contains("rim.")
            && name.endsWith(".validity");
    boolean unknown =
        !rules.revocationRequired()
            && claim.outcome() == Outcome.MISSING
            && name.endsWith("revocation");
    return expired || unknown
        ? new Claim(name, Outcome.HOLDS, claim.got(), "let pass by the policy: " + claim.want())
        : claim;
  }

  private static void debug(Facts facts, FamilyRules rules, Claims claims) {
    if (!facts.debug().equals(Optional.of(true))) {
      return;
    }
    claims.check("policy.debug", rules.debugAllowed(), "debug mode", "no debug mode");
  }

  private static void advisories(Appraisal appraisal, FamilyRules rules, Claims claims) {
    if (rules.advisoriesTolerated().isEmpty() || appraisal.advisories().isEmpty()) {
      return;
    }
    Set<String> others = new TreeSet<>(appraisal.advisories());
    others.removeAll(rules.advisoriesTolerated().get());
    claims.check(
        "policy.advisories",
        others.isEmpty(),
        others.isEmpty() ? appraisal.advisories().toString() : others.toString(),
        "only advisories that the policy tolerates");
  }

  /**
   * Returns the evidence's grade. A virtual TPM inside a confidential VM gets the processor's
   * higher grade, because it has no physical bus that an attacker could tap.
   */
  private static PlatformGrade gradeOf(
      Appraisal appraisal, FamilyRules rules, PolicyDocument policy) {
    return appraisal
        .underlying()
        .filter(_ -> appraisal.family() == Family.TPM && rules.grade() == PlatformGrade.BOOT)
        .map(below -> policy.families().get(below.family()))
        .map(FamilyRules::grade)
        .filter(below -> below.compareTo(rules.grade()) > 0)
        .orElse(rules.grade());
  }

  private static void grade(PlatformGrade grade, PolicyDocument policy, Claims claims) {
    claims.check(
        "policy.grade",
        grade.compareTo(policy.gradeMin()) >= 0,
        grade.label(),
        "at least " + policy.gradeMin().label());
  }

  private static void freshness(
      Facts facts, FamilyRules rules, Expectations expectations, Instant at, Claims claims) {
    if (rules.nonceRequired()) {
      claims.check(
          "policy.nonce",
          expectations.nonce().isPresent(),
          expectations.nonce().isPresent() ? "asked" : "no nonce was required",
          "the expected nonce");
    }
    if (rules.reportDataRequired()) {
      claims.check(
          "policy.report-data",
          expectations.reportData().isPresent(),
          expectations.reportData().isPresent() ? "asked" : "no report data was required",
          "the expected report data");
    }
    rules.ageMaxS().ifPresent(max -> age(facts, max, at, claims));
  }

  private static void age(Facts facts, long max, Instant at, Claims claims) {
    String made = facts.identity().get("timestamp");
    if (made == null) {
      claims.missing("policy.age", "a time in the evidence at which it was made");
      return;
    }
    try {
      long ageS = Duration.between(time(made), at).toSeconds();
      claims.check("policy.age", ageS >= 0 && ageS <= max, ageS + " s", "0 to " + max + " s");
    } catch (java.time.DateTimeException | NumberFormatException e) {
      claims.fails("policy.age", made, "a time");
    }
  }

  /** Parses an ISO 8601 instant or milliseconds since 1970. */
  private static Instant time(String text) {
    return text.indexOf('T') > 0 ? Instant.parse(text) : Instant.ofEpochMilli(Long.parseLong(text));
  }

  private static void references(Facts facts, FamilyRules rules, Claims claims) {
    if (rules.accept().isEmpty()) {
      claims.holds("measurements", "compared with nothing", "not required: the policy names none");
      return;
    }
    List<Reference> accepted = rules.accept().get();
    List<String> why = new ArrayList<>();
    for (Reference reference : accepted) {
      String mismatch = reference.mismatch(facts);
      if (mismatch == null) {
        claims.holds("measurements", reference.name(), "one of " + accepted.size());
        return;
      }
      if (why.size() < 4) {
        why.add(reference.name() + ": " + mismatch);
      }
    }
    claims.fails(
        "measurements",
        accepted.isEmpty() ? "no measurement is pinned" : String.join("; ", why),
        accepted.isEmpty()
            ? "a measurement pinned with `assay attest pin`"
            : "all values of one reference in the policy, which has " + accepted.size());
  }

  /** Refuses a policy that skips measurement checks for any family. Oracles must not use one. */
  public static void requireComparing(PolicyDocument policy) {
    policy
        .families()
        .forEach((family, rules) -> {
          if (rules.accept().isEmpty()) {
            throw new AttestException(
                "POLICY",
                family.label() + " is " + PolicyParser.NOT_COMPARED,
                "references for every family that it names");
          }
        });
  }
}
