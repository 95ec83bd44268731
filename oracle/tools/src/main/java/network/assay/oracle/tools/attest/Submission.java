package network.assay.oracle.tools.attest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.wire.SavedFile;

/**
 * Evidence with everything that was supplied beside it. It knows what a verification did not read.
 */
final class Submission {
  private static final int LISTED_MAX = 64;

  private final EvidenceFile found;
  private final List<byte[]> attachments;
  private final Map<String, Set<String>> collateralFiles;

  /** Pieces that the verifier gets as attachments. */
  private final List<EvidencePart> beside = new ArrayList<>();

  /** Pieces inside evidence that is itself JSON, which its verifier parses. */
  private final List<EvidencePart> inside = new ArrayList<>();

  /** A verification of this submission with other attachments. */
  interface Verification {
    Appraisal of(Evidence evidence);
  }

  Submission(
      String name, byte[] file, EvidenceFile found, SuppliedFiles pile, Attestation attestation) {
    this.found = found;
    List<EvidencePart> own = EvidencePart.in(found.raw(), name, attestation);
    own.stream().filter(piece -> !Arrays.equals(piece.bytes(), found.raw())).forEach(inside::add);
    byte[] content = SavedFile.content(file);
    List<EvidencePart> all =
        new ArrayList<>(
            Arrays.equals(content, found.raw())
                ? List.of()
                : EvidencePart.in(content, name, attestation));
    collateralFiles = new LinkedHashMap<>(pile.files());
    for (SuppliedFiles.Loose loose : pile.loose()) {
      if (all.addAll(pieces(loose, attestation))) {
        collateralFiles.remove(loose.name());
      }
    }
    Set<String> seen = new HashSet<>(own.stream().map(Submission::key).toList());
    all.stream().filter(piece -> seen.add(key(piece))).forEach(beside::add);
    // Logs come first, so that the limit on attachments never drops one.
    List<byte[]> first = new ArrayList<>();
    Stream.concat(beside.stream(), inside.stream())
        .filter(piece -> piece.is(Family.EVENTLOG))
        .forEach(log -> first.add(log.bytes()));
    first.addAll(found.beside());
    beside.stream()
        .filter(piece -> piece.family().isPresent())
        .limit(LISTED_MAX / 4)
        .forEach(piece -> first.add(piece.bytes()));
    attachments = pile.attachments(first);
  }

  private static String key(EvidencePart piece) {
    return piece.bytes().length == 0 ? piece.description() : Hashes.sha256Hex(piece.bytes());
  }

  private static List<EvidencePart> pieces(SuppliedFiles.Loose file, Attestation attestation) {
    List<EvidencePart> found = EvidencePart.in(file.content(), file.name(), attestation);
    return found.isEmpty() && !file.collateral()
        ? List.of(
            new EvidencePart(
                Optional.empty(),
                SuppliedFiles.json(file.content()),
                file.name() + ", which is no evidence or collateral of a known format and size"))
        : found;
  }

  /** The files that hold only collateral, with the hashes of their items. */
  Map<String, Set<String>> collateralFiles() {
    return collateralFiles;
  }

  Evidence evidence() {
    return new Evidence(found.family(), found.trimmed(), attachments);
  }

  /**
   * What was supplied and did not count. Verifiers pick their attachments by content, so an
   * attachment was read exactly if the result differs without it.
   */
  List<String> notRead(Appraisal result, Verification verification) {
    List<EvidencePart> unread = new ArrayList<>(beside);
    if (!beside.isEmpty() && matter(beside, result, verification)) {
      unread.removeIf(piece -> matter(List.of(piece), result, verification));
    }
    inside.stream().filter(piece -> !isPartOf(result, piece)).forEach(unread::add);
    List<String> lines =
        new ArrayList<>(unread.stream().map(EvidencePart::description).limit(LISTED_MAX).toList());
    if (unread.size() > LISTED_MAX) {
      lines.add(unread.size() - LISTED_MAX + " more");
    }
    int cut = found.raw().length - found.trimmed().length;
    if (cut > 0) {
      lines.add(cut + " bytes after the report");
    }
    return lines;
  }

  private boolean matter(List<EvidencePart> pieces, Appraisal result, Verification verification) {
    List<byte[]> rest =
        attachments.stream()
            .filter(
                bytes -> pieces.stream().noneMatch(piece -> Arrays.equals(piece.bytes(), bytes)))
            .toList();
    try {
      return rest.size() < attachments.size()
          && !verification
              .of(new Evidence(found.family(), found.trimmed(), rest))
              .claims()
              .equals(result.claims());
    } catch (AttestException incomplete) {
      return true;
    }
  }

  private static boolean isPartOf(Appraisal result, EvidencePart piece) {
    if (piece.family().isEmpty()) {
      return false;
    }
    if (piece.is(Family.EVENTLOG)) {
      return result.claims().stream().anyMatch(claim -> claim.name().startsWith("eventlog"));
    }
    return piece.is(result.family())
        || result.underlying().filter(below -> piece.is(below.family())).isPresent();
  }
}
