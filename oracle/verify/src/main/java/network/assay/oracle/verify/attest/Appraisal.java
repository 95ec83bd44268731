package network.assay.oracle.verify.attest;

import java.util.List;
import java.util.Optional;
import network.assay.oracle.verify.Finding;

/**
 * The result of verifying one piece of attestation evidence. A claim is one named check.
 *
 * @param finding accepted only if every claim holds
 * @param reason the first failing claim's code, "MISSING" if inconclusive, or "OK"
 * @param tcbStatus the vendor's patch status, such as "UpToDate" or "OutOfDate", if the family has
 *     one and verification got far enough
 * @param advisories the vendor's security advisory ids, sorted and distinct
 * @param claims the checks in order of priority
 * @param underlying the appraisal of the quote or report that backs a vTPM or an event log
 */
public record Appraisal(
    Family family,
    Finding finding,
    String reason,
    Optional<String> tcbStatus,
    List<String> advisories,
    List<Claim> claims,
    Facts facts,
    Optional<Appraisal> underlying) {

  public Appraisal(
      Family family,
      Finding finding,
      String reason,
      Optional<String> tcbStatus,
      List<String> advisories,
      List<Claim> claims,
      Facts facts) {
    this(family, finding, reason, tcbStatus, advisories, claims, facts, Optional.empty());
  }

  public Appraisal {
    advisories = List.copyOf(advisories);
    claims = List.copyOf(claims);
  }

  public static Appraisal of(
      Family family,
      Claims claims,
      Optional<String> tcbStatus,
      List<String> advisories,
      Facts facts) {
    Finding finding = claims.finding();
    return new Appraisal(
        family, finding, reason(finding), tcbStatus, advisories, claims.list(), facts);
  }

  /** Creates an appraisal for a family that has no TCB status. */
  public static Appraisal of(Family family, Claims claims, Facts facts) {
    return of(family, claims, Optional.empty(), List.of(), facts);
  }

  /** Attaches the underlying appraisal, if any, and adopts its TCB status and advisories. */
  public Appraisal restingOn(Optional<Appraisal> other) {
    return other
        .map(below ->
            new Appraisal(
                family, finding, reason, below.tcbStatus, below.advisories, claims, facts, other))
        .orElse(this);
  }

  /** Returns a copy with other claims, and with the finding derived from them. */
  public Appraisal withClaims(Claims others) {
    return of(family, others, tcbStatus, advisories, facts).restingOn(underlying);
  }

  public boolean accepted() {
    return finding.holds();
  }

  public Optional<Claim> claim(String name) {
    return claims.stream().filter(claim -> claim.name().equals(name)).findFirst();
  }

  private static String reason(Finding finding) {
    return switch (finding) {
      case Finding.Accepted accepted -> "OK";
      case Finding.Rejected rejected -> rejected.reason();
      case Finding.Inconclusive inconclusive -> "MISSING";
    };
  }
}
