package network.assay.oracle.verify.attest.nvidia;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Collateral.Item;
import network.assay.oracle.verify.attest.Facts;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.Chains;
import network.assay.oracle.verify.attest.x509.EcKey;
import network.assay.oracle.verify.attest.x509.LinkCache;
import network.assay.oracle.verify.attest.xml.XmlSignature;
import org.jspecify.annotations.Nullable;

/**
 * Checks an NVIDIA reference integrity manifest (RIM): its XML signature, its signer's chain to the
 * pinned root, and its reference measurements.
 */
public final class RimCheck {
  private static final int NVDEC0_INDEX = 35;

  private final LinkCache links;
  private final LruCache<String, Read> recent = new LruCache<>(256);

  /**
   * The cached result of parsing a manifest. On a parse error, only {@code refusal} is set.
   *
   * @param signed whether the key of the manifest's first certificate signed the manifest
   */
  private record Read(
      @Nullable Rim rim, boolean signed, List<Cert> chain, @Nullable AttestException refusal) {}

  /**
   * A manifest with the result of its signature and chain checks.
   *
   * @param problem the check that failed, "signature" or "chain", or empty if both passed
   */
  record Checked(
      Rim rim,
      String problem,
      String got,
      String want,
      @Nullable Instant from,
      @Nullable Instant until,
      List<Cert> path) {}

  public RimCheck(LinkCache links) {
    this.links = links;
  }

  private Read read(Item item) {
    return recent.get(item.sha256(), () -> readNow(item.raw()));
  }

  private static Read readNow(byte[] raw) {
    try {
      Rim rim = Rim.parse(raw);
      XmlSignature signature = rim.signature();
      List<Cert> chain = new ArrayList<>();
      for (byte[] der : signature.certificates()) {
        chain.add(Cert.parse(der));
      }
      boolean signed =
          signature.digestHolds()
              && chain.getFirst().key() instanceof EcKey key
              && key.verifiesRaw(
                  XmlSignature.digest(signature.hash(), signature.signed()), signature.value());
      return new Read(rim, signed, List.copyOf(chain), null);
    } catch (AttestException e) {
      return new Read(null, false, List.of(), e);
    }
  }

  /**
   * Checks only a manifest's signature and certificate chain, without comparing it to a report.
   *
   * @throws AttestException if the bytes are not a manifest
   */
  public Claims alone(byte[] raw, List<Cert> roots, Instant at) {
    Read read = readNow(raw);
    if (read.rim() == null) {
      throw read.refusal() == null
          ? new AttestException("MALFORMED_RIM", "nothing", "a manifest")
          : read.refusal();
    }
    Claims claims = new Claims();
    claimSigned("rim", checked(read, read.rim(), roots, at), at, claims);
    return claims;
  }

  private Checked checked(Read read, Rim rim, List<Cert> roots, Instant at) {
    Cert leaf = read.chain().getFirst();
    Instant clamped =
        at.isBefore(leaf.notBefore())
            ? leaf.notBefore()
            : at.isAfter(leaf.notAfter()) ? leaf.notAfter() : at;
    Chains.Result result =
        Chains.verify(leaf, read.chain(), roots, clamped, Chains.Rules.signer(), links);
    return switch (result) {
      case Chains.Invalid bad ->
          new Checked(
              rim, "chain", bad.reason() + ": " + bad.got(), bad.want(), null, null, List.of());
      case Chains.Valid good ->
          read.signed()
              ? new Checked(rim, "", "", "", good.from(), good.until(), good.path())
              : new Checked(
                  rim,
                  "signature",
                  rim.signature().digestHolds() ? "another signature" : "another document",
                  "ECDSA by " + leaf + " over the document",
                  good.from(),
                  good.until(),
                  good.path());
    };
  }

  private static void claimSigned(String claim, Checked checked, Instant at, Claims claims) {
    if (!checked.problem().isEmpty()) {
      claims.fails(claim + "." + checked.problem(), checked.got(), checked.want());
      return;
    }
    claims.holds(claim + ".chain", checked.path().toString(), "to the pinned manifest root");
    claims.holds(
        claim + ".signature", "XML signature of the whole document", "of the chain's leaf");
    boolean valid =
        checked.from() != null
            && checked.until() != null
            && !at.isBefore(checked.from())
            && !at.isAfter(checked.until());
    claims.check(
        claim + ".validity",
        valid,
        checked.from() + " to " + checked.until(),
        "a signer valid at " + at);
  }

  /**
   * Finds and checks the manifest for a version, and records the results as claims. If NVIDIA has
   * published several for the version, a validly signed one that matches the report is preferred.
   *
   * @param claim "rim.driver" or "rim.vbios"
   * @param ids the manifest's official ids, for the lookup in the store
   * @return the manifest, or empty if none has a valid signature and chain
   */
  Optional<Rim> find(
      String claim,
      List<String> ids,
      String version,
      SpdmReport report,
      Materials materials,
      Instant at,
      Claims claims,
      Facts.Builder facts) {
    @Nullable Checked best = null;
    Set<String> seen = new HashSet<>();
    Set<String> others = new TreeSet<>();
    int examined = 0;
    for (Item item : materials.rims(ids, version)) {
      if (!seen.add(item.sha256()) || examined == Collateral.CANDIDATES_MAX) {
        continue;
      }
      Read read = read(item);
      if (read.rim() == null || !read.rim().version().equalsIgnoreCase(version)) {
        if (read.rim() != null && others.size() < 4) {
          others.add(read.rim().version());
        }
        continue;
      }
      examined++;
      Checked checked = checked(read, read.rim(), materials.rimRoots(), at);
      if (best == null || rank(checked, report) > rank(best, report)) {
        best = checked;
      }
    }
    if (best == null) {
      claims.missing(
          claim,
          "the manifest of "
              + version
              + " ("
              + ids.getFirst()
              + ")"
              + (others.isEmpty() ? "" : "; there are " + others));
      return Optional.empty();
    }
    claims.holds(claim + ".version", best.rim().version(), version);
    claimSigned(claim, best, at, claims);
    if (!best.problem().isEmpty()) {
      return Optional.empty();
    }
    if (best.from() != null && best.until() != null) {
      facts.valid(best.from(), best.until());
    }
    Revocation.check(claim + ".revocation", best.path(), materials, at, claims, facts);
    return Optional.of(best.rim());
  }

  private static int rank(Checked checked, SpdmReport report) {
    if (!checked.problem().isEmpty()) {
      return 0;
    }
    return mismatches(checked.rim(), report, true).isEmpty() ? 2 : 1;
  }

  /**
   * Returns the indexes of the measurements in which the report differs from the manifest, or which
   * the report lacks. Index 35 is compared only if {@code nvdec0} is true.
   */
  static List<Integer> mismatches(Rim rim, SpdmReport report, boolean nvdec0) {
    List<Integer> found = new ArrayList<>();
    rim.measurements()
        .forEach((index, golden) -> {
          boolean asked = index != NVDEC0_INDEX || nvdec0;
          if (asked && !report.measurement(index).map(golden::matches).orElse(false)) {
            found.add(index);
          }
        });
    return found;
  }
}
