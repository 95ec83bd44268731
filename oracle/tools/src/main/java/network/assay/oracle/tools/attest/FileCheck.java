package network.assay.oracle.tools.attest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Claim;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.policy.FamilyRules;

/** Verifies every piece of one evidence file, and combines their results. */
final class FileCheck {
  private final Submission submission;
  private final SuppliedFiles pile;
  private final PieceVerifier verifier;
  private final Collateral collateral;
  private final Appraisal main;
  private final Map<Place, Piece> pieces = new LinkedHashMap<>();
  private final List<EvidencePart> skipped = new ArrayList<>();
  private final Map<String, Set<String>> unused;

  FileCheck(Submission submission, SuppliedFiles pile, PieceVerifier verifier) {
    this.submission = submission;
    this.pile = pile;
    this.verifier = verifier;
    collateral = pile.at(verifier.request().at());
    unused = new LinkedHashMap<>(submission.collateralFiles());
    main = recordUse(new CollateralUse(submission.evidence(), collateral, verifier::main));
    // A log needs its quote's result, and a quote in a certificate needs its machine's.
    submission.parts().stream()
        .sorted(
            Comparator.comparing((EvidencePart part) -> part.is(Family.EVENTLOG))
                .thenComparing(part -> part.place().isInCertificate()))
        .forEach(part ->
            check(part)
                .ifPresentOrElse(
                    piece -> pieces.put(part.place(), piece), () -> skipped.add(part)));
    pieces.replaceAll((_, piece) -> withoutOthersKeys(piece));
  }

  /** A further report that has only other reports' certificates lacks collateral. */
  private Piece withoutOthersKeys(Piece piece) {
    EvidencePart part = piece.part();
    if (piece.appraisal().equals(main) || !(part.isDevice() || part.is(Family.SNP))) {
      return piece;
    }
    Evidence evidence = part.evidence(pile, verifier.attestation());
    SigningKeys keys = new SigningKeys(evidence.family());
    if (!keys.belongToOthers(piece.appraisal(), evidence, pieces())) {
      return piece;
    }
    Collateral byChip = (kind, key) -> key.equals("vcek") ? List.of() : collateral.find(kind, key);
    Appraisal found = verifier.other(keys.removeFrom(evidence), byChip, main, List.of());
    return new Piece(part, found, piece.host());
  }

  private Appraisal recordUse(CollateralUse use) {
    unused.keySet().retainAll(Set.copyOf(use.unused(unused)));
    return use.appraisal();
  }

  private Appraisal repeatMain(Evidence evidence) {
    return verifier.main(evidence, collateral);
  }

  private Optional<Piece> check(EvidencePart part) {
    if (part.family().isEmpty()) {
      return Optional.empty();
    }
    List<EvidencePart> hosts =
        submission.parts().stream().filter(other -> part.isDevice() && other.isHost()).toList();
    Optional<Place> host = part.nearest(hosts).stream().map(EvidencePart::place).findFirst();
    boolean mayBeLayer =
        main.family() != Family.TDX && (part.is(Family.EVENTLOG) || part.is(Family.TPM));
    if (submission.isMain(part)
        || (mayBeLayer && submission.isPartOf(main, part, this::repeatMain))) {
      return Optional.of(new Piece(part, main, host));
    }
    if (part.is(Family.EVENTLOG)) {
      return LogReplay.of(part, submission.parts()).map(replay -> log(part, replay));
    }
    // Another verifier's token needs its key, and a TPM's structure needs the rest of its JSON.
    if (part.is(Family.EAR) || (part.is(Family.TPM) && submission.isInside(part))) {
      return Optional.empty();
    }
    return Optional.of(new Piece(part, separately(part), host));
  }

  private Appraisal separately(EvidencePart part) {
    List<Appraisal> fresh = part.place().isInCertificate() ? freshMachines() : List.of();
    Appraisal own =
        recordUse(
            new CollateralUse(
                part.evidence(pile, verifier.attestation()),
                collateral,
                (evidence, items) -> verifier.other(evidence, items, main, fresh)));
    // The report below a vTPM keeps its place as a layer of the main evidence.
    return own.accepted() && main.underlying().isPresent() && Machines.isSame(main, own)
        ? main
        : own;
  }

  private List<Appraisal> freshMachines() {
    Stream<Appraisal> others =
        pieces.values().stream().map(Piece::appraisal).filter(Appraisal::accepted);
    return Stream.concat(Stream.of(main), others).toList();
  }

  private Piece log(EvidencePart part, LogReplay replay) {
    Place quote = replay.quote().place();
    Claims claims = new Claims().addAll(replay.appraisal().claims());
    if (!Objects.requireNonNull(pieces.get(quote)).appraisal().accepted()) {
      claims.missing("quote", "an accepted quote");
    }
    return new Piece(part, replay.appraisal().withClaims(claims), Optional.of(quote));
  }

  List<Piece> pieces() {
    return List.copyOf(pieces.values());
  }

  List<String> unused() {
    return List.copyOf(unused.keySet());
  }

  /** All that the verdict does not cover, including pieces that could be checked only in part. */
  List<String> notRead() {
    List<String> lines = new ArrayList<>();
    pieces.values().stream()
        .filter(piece -> piece.isInconclusive() && !piece.appraisal().equals(main))
        .filter(piece ->
            main.accepted()
                || !(piece.part().is(Family.EVENTLOG) || submission.isInside(piece.part())))
        .collect(Collectors.groupingBy(Piece::family, TreeMap::new, Collectors.toList()))
        .forEach((_, open) -> lines.add(summary(open)));
    pieces.values().stream()
        .map(Piece::part)
        .filter(this::statesApplicationWithoutLog)
        .forEach(quote ->
            lines.add("the application that is stated, without a log, beside " + quote.place()));
    lines.addAll(submission.notRead(skipped, main, this::repeatMain));
    return lines;
  }

  private boolean statesApplicationWithoutLog(EvidencePart quote) {
    return quote.isHost()
        && !quote.place().isInCertificate()
        && StatedApplication.isIn(quote.holder())
        && pieces.values().stream().noneMatch(piece -> piece.isLogOf(quote));
  }

  private static String summary(List<Piece> open) {
    String checks =
        open.stream()
            .flatMap(piece -> piece.appraisal().claims().stream())
            .filter(claim -> claim.outcome() == Claim.Outcome.MISSING)
            .map(Claim::name)
            .distinct()
            .collect(Collectors.joining(", "));
    String more = open.size() == 1 ? "" : " and " + (open.size() - 1) + " more";
    return checks + " of " + open.getFirst().part().description() + more;
  }

  /** The main evidence's claims, followed by the first failure elsewhere in the file. */
  Appraisal appraisal() {
    Claims claims = new Claims().addAll(main.claims());
    for (Piece piece : pieces.values()) {
      for (Claim claim : piece.appraisal().claims()) {
        if (claim.outcome() == Claim.Outcome.FAILS && claims.noneFails()) {
          claims.fails(claim.name(), claim.got() + " at " + piece.part().place(), claim.want());
        }
      }
    }
    skipped.stream()
        .filter(EvidencePart::isBroken)
        .findFirst()
        .ifPresent(part -> claims.fails("piece.format", part.description(), "readable evidence"));
    Machines machines = new Machines(pieces());
    machines.requireDistinctDevices(claims);
    Map<String, Long> limits = verifier.policy().toPolicy().rules(Family.NVIDIA_GPU).limits();
    if (limits.getOrDefault(FamilyRules.WHOLE_BOARD, 0L) > 0) {
      machines.requireBoards(claims);
    }
    long required = limits.getOrDefault(FamilyRules.DEVICES_MIN, 0L);
    if (required > 0) {
      machines.requireGpus(required, claims);
    }
    return main.withClaims(claims);
  }
}
