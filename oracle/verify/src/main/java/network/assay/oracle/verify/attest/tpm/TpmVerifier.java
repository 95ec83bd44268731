package network.assay.oracle.verify.attest.tpm;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Claim;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Expectations;
import network.assay.oracle.verify.attest.Facts;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.FamilyVerifier;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.Policy;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.eventlog.EventLog;
import network.assay.oracle.verify.attest.eventlog.HashAlgorithm;
import network.assay.oracle.verify.attest.eventlog.RegisterChecks;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.LinkCache;
import network.assay.oracle.verify.attest.x509.VerifyKey;

/**
 * Verifies TPM quotes. The attestation key that signed a quote must be trusted. In Azure's
 * confidential VMs, the CPU's report attests that key. On other machines, the key needs a
 * certificate or an entry in the policy.
 */
public final class TpmVerifier implements FamilyVerifier {
  private final List<FamilyVerifier> hardware;
  private final LinkCache links;

  /**
   * Creates a verifier with its own cache of verified certificate signatures.
   *
   * @param hardware the verifiers for the SNP and TDX reports that may attest a vTPM
   */
  public TpmVerifier(List<FamilyVerifier> hardware) {
    this(hardware, new LinkCache(256));
  }

  public TpmVerifier(List<FamilyVerifier> hardware, LinkCache links) {
    this.hardware = List.copyOf(hardware);
    this.links = links;
  }

  @Override
  public Optional<Family> detect(byte[] raw) {
    return TpmCollector.looksLike(raw) ? Optional.of(Family.TPM) : Optional.empty();
  }

  @Override
  public boolean verifies(Family family) {
    return family == Family.TPM;
  }

  @Override
  public Appraisal appraise(
      Evidence evidence,
      Collateral collateral,
      TrustAnchors anchors,
      Expectations expectations,
      Policy policy,
      Instant at) {
    TpmEvidence read = TpmCollector.collect(evidence, collateral);
    Policy.Rules rules = policy.rules(Family.TPM);
    Claims claims = new Claims();
    Facts.Builder facts = new Facts.Builder();
    List<Cert> certs = AttestationKey.certificates(read.certificates());
    quotes(claims, facts, read, certs);
    if (!claims.noneFails()) {
      // If the quote's signature or PCR values are wrong, trust in the key is irrelevant.
      return Appraisal.of(Family.TPM, claims, facts.build());
    }
    claims.check("family", policy.names(Family.TPM), "tpm", "a family that the policy names");
    nonce(claims, read, expectations);
    Optional<Appraisal> below = Optional.empty();
    if (read.hcl().isPresent()) {
      List<byte[]> beside = new ArrayList<>();
      read.hardware().ifPresent(beside::add);
      beside.addAll(read.delivered());
      below =
          new HclChecks(read.hcl().get(), List.copyOf(beside), hardware)
              .into(claims, facts, evidence, collateral, anchors, expectations, policy, at);
      AttestationKey.beside(claims, facts, read, certs, collateral, anchors, links, at);
    } else {
      AttestationKey.into(claims, facts, read, certs, collateral, anchors, rules, links, at);
      reportData(claims, read, expectations);
    }
    if (read.unread().isPresent()) {
      claims.missing("unread", "a verifier of " + read.unread().get());
    }
    measured(claims, read, rules.measurements());
    read.eventLog().ifPresent(log -> replayed(claims, read, EventLog.read(log)));
    return Appraisal.of(Family.TPM, claims, facts.build()).restingOn(below);
  }

  private static void quotes(
      Claims claims, Facts.Builder facts, TpmEvidence read, List<Cert> certs) {
    if (read.quotes().isEmpty()) {
      claims.missing("quote", "a TPM quote");
      return;
    }
    for (SignedQuote signed : read.quotes()) {
      if (!signed.sound()) {
        claims.fails(
            "quote.selection", signed.quote().selections() + "", "registers, and no bank twice");
        return;
      }
    }
    List<VerifyKey> keys = keys(read, certs);
    boolean signed =
        !keys.isEmpty() && read.quotes().stream().allMatch(quote -> byAny(quote, keys));
    if (keys.isEmpty()) {
      claims.missing("quote.signature", "the key of the quote");
    } else {
      claims.check("quote.signature", signed, signed ? "good" : "bad", "by the attestation key");
    }
    registers(claims, facts, read);
  }

  /**
   * Returns the keys that may have signed the quotes. It uses the first available source: the
   * evidence's attestation key, the leaf certificates, or a bare public key.
   */
  private static List<VerifyKey> keys(TpmEvidence read, List<Cert> certs) {
    if (read.key().isPresent()) {
      return List.of(read.key().get());
    }
    List<VerifyKey> certified = certs.stream().filter(cert -> !cert.isCa()).map(Cert::key).toList();
    return certified.isEmpty() ? read.plainKey().map(List::of).orElse(List.of()) : certified;
  }

  private static boolean byAny(SignedQuote quote, List<VerifyKey> keys) {
    return keys.stream().anyMatch(key -> quote.signature().isSignedBy(key, quote.quote().raw()));
  }

  private static void registers(Claims claims, Facts.Builder facts, TpmEvidence read) {
    for (SignedQuote quote : read.quotes()) {
      String banks =
          String.join(" and ", quote.banks().stream().map(HashAlgorithm::title).toList());
      int values = quote.values().values().stream().mapToInt(Map::size).sum();
      if (values == 0) {
        claims.missing("pcr.values", "the registers of bank " + banks);
        continue;
      }
      claims.check(
          "pcr.digest",
          quote.pcrsQuoted() && quote.nothingBeside(),
          values + " registers of " + banks,
          "what was quoted, " + Hashes.hex(quote.quote().pcrDigest()));
    }
    strongest(read)
        .ifPresent(found -> {
          SignedQuote quote = found.quote();
          found.pcrs().forEach((i, value) -> facts.measurement("pcr" + i, Hashes.hex(value)));
          facts
              .identity("bank", found.bank().title())
              .identity("nonce", Hashes.hex(quote.quote().extraData()))
              .identity("resets", Long.toString(quote.quote().resets()))
              .identity("restarts", Long.toString(quote.quote().restarts()))
              .identity("firmware", Long.toHexString(quote.quote().firmware()));
        });
    read.attestationKey().ifPresent(k -> facts.identity("ak", Hashes.sha256Hex(k.raw())));
    claims.check(
        "quote.bank",
        strongest(read).isPresent(),
        banks(read).stream().map(bank -> bank.bank().title()).toList().toString(),
        "a bank of SHA-256 or stronger");
  }

  /** The PCR values of one quote for one hash algorithm (a TPM "bank"). */
  private record Bank(SignedQuote quote, HashAlgorithm bank) {
    Map<Integer, byte[]> pcrs() {
      return quote.pcrs(bank);
    }
  }

  private static List<Bank> banks(TpmEvidence read) {
    List<Bank> all = new ArrayList<>();
    read.quotes().forEach(quote -> quote.banks().forEach(bank -> all.add(new Bank(quote, bank))));
    return all;
  }

  /**
   * Selects the SHA-256 PCRs, because policies list SHA-256 values. If none are quoted, selects the
   * PCRs of any other hash algorithm except SHA-1.
   */
  private static Optional<Bank> strongest(TpmEvidence read) {
    List<Bank> all = banks(read);
    return all.stream()
        .filter(bank -> bank.bank() == HashAlgorithm.SHA256)
        .findFirst()
        .or(() -> all.stream().filter(bank -> bank.bank() != HashAlgorithm.SHA1).findFirst());
  }

  private static void nonce(Claims claims, TpmEvidence read, Expectations expectations) {
    if (read.quotes().isEmpty()) {
      return;
    }
    List<String> got =
        read.quotes().stream().map(quote -> Hashes.hex(quote.quote().extraData())).toList();
    if (expectations.nonce().isEmpty()) {
      claims.holds("nonce", got.getFirst(), "any value (not required)");
      return;
    }
    byte[] want = expectations.nonce().get();
    boolean same = read.quotes().stream().allMatch(q -> Arrays.equals(q.quote().extraData(), want));
    claims.check("nonce", same && want.length > 0, got.toString(), Hashes.hex(want));
  }

  /** Checks that the first quote's extraData field equals the expected report data, if any. */
  private static void reportData(Claims claims, TpmEvidence read, Expectations expectations) {
    if (expectations.reportData().isPresent() && !read.quotes().isEmpty()) {
      byte[] got = read.quotes().getFirst().quote().extraData();
      byte[] want = expectations.reportData().get();
      claims.check(
          "report-data",
          want.length > 0 && Arrays.equals(got, want),
          Hashes.hex(got),
          Hashes.hex(want));
    }
  }

  private static void measured(Claims claims, TpmEvidence read, Map<String, Set<String>> allowed) {
    Map<Integer, byte[]> pcrs = strongest(read).map(Bank::pcrs).orElse(Map.of());
    List<String> names = new ArrayList<>(allowed.keySet());
    names.sort(null);
    for (String name : names) {
      if (name.equals("ak")) {
        continue;
      }
      String got =
          pcrs.entrySet().stream()
              .filter(pcr -> name.equals("pcr" + pcr.getKey()))
              .map(pcr -> Hashes.hex(pcr.getValue()))
              .findFirst()
              .orElse("absent");
      Set<String> values = allowed.getOrDefault(name, Set.of());
      claims.check(
          "measurement." + name,
          values.contains(got),
          got,
          values.isEmpty() ? "an allow-list, and it is empty" : values.toString());
    }
  }

  private static void replayed(Claims claims, TpmEvidence read, EventLog log) {
    strongest(read)
        .filter(bank -> !bank.pcrs().isEmpty())
        .ifPresentOrElse(
            bank -> RegisterChecks.pcrs(claims, log, bank.bank(), bank.pcrs()),
            () -> claims.missing("eventlog", "registers to compare the log with"));
    for (Bank bank : banks(read)) {
      // The log must also reproduce the quoted PCRs for its other hash algorithms.
      boolean other = strongest(read).filter(bank::equals).isEmpty();
      if (other && log.algorithms().contains(bank.bank())) {
        claims.check(
            "eventlog.banks",
            RegisterChecks.explains(log, bank.bank(), bank.pcrs()),
            bank.bank().title(),
            "registers of every quoted bank");
      }
    }
  }

  /** Returns copies of another verifier's claims with a prefix added to their names. */
  static List<Claim> prefixed(String prefix, List<Claim> claims) {
    return claims.stream()
        .map(c -> new Claim(prefix + "." + c.name(), c.outcome(), c.got(), c.want()))
        .toList();
  }
}
