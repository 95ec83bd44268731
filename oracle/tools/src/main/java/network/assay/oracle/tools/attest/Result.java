package network.assay.oracle.tools.attest;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.support.PrintableText;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Claim;

/**
 * The result of a verification: {@code {family, verdict, reason, tcbStatus, advisories, claims}}
 * and the corresponding exit code.
 */
record Result(
    Optional<String> family,
    String verdict,
    String reason,
    String detail,
    Optional<Appraisal> appraisal,
    List<String> notRead,
    List<String> unused,
    List<Piece> pieces,
    int code,
    Optional<String> ear) {
  static final int ACCEPTED = 0;
  static final int REJECTED = 1;
  static final int INCONCLUSIVE = 2;
  static final int UNUSABLE = 3;

  /**
   * Converts an appraisal of evidence to a result.
   *
   * @param notRead descriptions of the supplied inputs that the verifier did not read
   */
  static Result of(Appraisal appraisal, List<String> notRead) {
    return switch (appraisal.finding()) {
      case Finding.Accepted good ->
          result(
              "accepted",
              good.what()
                  + (notRead.isEmpty()
                      ? ""
                      : ", but some input was not read: " + String.join("; ", notRead)),
              appraisal,
              notRead,
              ACCEPTED);
      case Finding.Rejected bad ->
          result(
              "rejected",
              "got " + bad.got() + ", expected " + bad.want(),
              appraisal,
              notRead,
              REJECTED);
      case Finding.Inconclusive open ->
          result("inconclusive", open.missing(), appraisal, notRead, INCONCLUSIVE);
    };
  }

  private static Result result(
      String verdict, String detail, Appraisal appraisal, List<String> notRead, int code) {
    return new Result(
        Optional.of(appraisal.family().label()),
        verdict,
        appraisal.reason(),
        detail,
        Optional.of(appraisal),
        notRead,
        List.of(),
        List.of(),
        code,
        Optional.empty());
  }

  /** Returns the result for input that cannot be verified at all, such as an unreadable file. */
  static Result unusable(Optional<String> family, AttestException refusal) {
    return new Result(
        family,
        "unusable",
        refusal.reason(),
        "got " + refusal.got() + ", expected " + refusal.want(),
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        UNUSABLE,
        Optional.empty());
  }

  Result signed(String jwt) {
    return new Result(
        family,
        verdict,
        reason,
        detail,
        appraisal,
        notRead,
        unused,
        pieces,
        code,
        Optional.of(jwt));
  }

  /**
   * Returns a copy that adds the results for the separate pieces of evidence, and the names of the
   * collateral files that no check used.
   */
  Result with(List<Piece> checked, List<String> files) {
    return new Result(
        family, verdict, reason, detail, appraisal, notRead, files, checked, code, ear);
  }

  private Optional<String> tcbStatus() {
    return appraisal.flatMap(Appraisal::tcbStatus);
  }

  private List<String> advisories() {
    return appraisal.map(Appraisal::advisories).orElse(List.of());
  }

  private List<Claim> claims() {
    return appraisal.map(Appraisal::claims).orElse(List.of());
  }

  Map<String, Object> toJson() {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("family", family.orElse(null));
    out.put("verdict", verdict);
    out.put("reason", reason);
    out.put("detail", detail);
    out.put("tcbStatus", tcbStatus().orElse(null));
    out.put("advisories", advisories());
    out.put("claims", claims().stream().map(Result::toJson).toList());
    if (!notRead.isEmpty()) {
      out.put("notRead", notRead);
    }
    if (!unused.isEmpty()) {
      out.put("unused", unused);
    }
    out.put("pieces", pieces.stream().map(Piece::toJson).toList());
    ear.ifPresent(jwt -> out.put("ear", jwt));
    return out;
  }

  private static Map<String, Object> toJson(Claim claim) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("name", claim.name());
    out.put("outcome", claim.outcome().name().toLowerCase(Locale.ROOT));
    out.put("got", claim.got());
    out.put("want", claim.want());
    return out;
  }

  /** Prints the result as text: one line for each claim, then the verdict. */
  void print(PrintWriter out) {
    Consumer<String> line = text -> out.println(PrintableText.of(text, " "));
    family.ifPresent(name -> line.accept("family " + name));
    for (Claim claim : claims()) {
      String mark =
          switch (claim.outcome()) {
            case HOLDS -> "ok  ";
            case FAILS -> "FAIL";
            case MISSING -> "open";
          };
      line.accept(
          "  %s %-28s %s  (expected %s)".formatted(mark, claim.name(), claim.got(), claim.want()));
    }
    pieces.forEach(piece -> line.accept(piece.line()));
    ear.ifPresent(jwt -> line.accept("ear " + jwt));
    notRead.forEach(what -> line.accept("NOT READ: " + what));
    unused.forEach(file -> line.accept("NOT USED: " + file));
    tcbStatus().ifPresent(status -> line.accept("TCB status " + status + " " + advisories()));
    String caveat = notRead.isEmpty() ? "" : ", but unchecked: " + String.join("; ", notRead);
    line.accept(
        verdict.toUpperCase(Locale.ROOT)
            + (code == ACCEPTED ? caveat : " " + reason + ": " + detail));
  }
}
