package network.assay.oracle.tools.attest;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Claim;
import network.assay.oracle.verify.attest.Family;

/**
 * The result for one piece of the evidence file.
 *
 * @param host the place of the quote that a log or a device belongs to
 */
record Piece(EvidencePart part, Appraisal appraisal, Optional<Place> host) {

  boolean isInconclusive() {
    return appraisal.finding() instanceof Finding.Inconclusive;
  }

  boolean isLogOf(EvidencePart quote) {
    return part.is(Family.EVENTLOG) && host.equals(Optional.of(quote.place()));
  }

  String family() {
    return part.family().orElseThrow().label();
  }

  private Optional<String> application() {
    return appraisal
        .claim("eventlog.application")
        .filter(_ -> appraisal.accepted())
        .map(Claim::got);
  }

  private String detail(Result own) {
    Optional<Claim> exempt = appraisal.claim("piece.nonce").filter(_ -> appraisal.accepted());
    return own.detail() + exempt.map(claim -> "; " + claim.got()).orElse("");
  }

  Map<String, Object> toJson() {
    Result own = Result.of(appraisal, List.of());
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("place", part.place().toString());
    out.put("family", family());
    out.put("verdict", own.verdict());
    out.put("reason", own.reason());
    out.put("detail", detail(own));
    host.ifPresent(place -> out.put("host", place.toString()));
    application().ifPresent(name -> out.put("application", name));
    return out;
  }

  String line() {
    Result own = Result.of(appraisal, List.of());
    return "%-12s %s at %s%s: %s%s"
        .formatted(
            own.verdict(),
            family(),
            part.place(),
            host.map(place -> " of " + place).orElse(""),
            detail(own),
            application().map(name -> "; application " + name).orElse(""));
  }
}
