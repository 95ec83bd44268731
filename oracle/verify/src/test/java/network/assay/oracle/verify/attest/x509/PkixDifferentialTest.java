package network.assay.oracle.verify.attest.x509;

import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.x509.ReferenceValidators.Case;
import network.assay.oracle.verify.fixture.ca.CertSpec;
import network.assay.oracle.verify.fixture.ca.DerWriter;
import network.assay.oracle.verify.fixture.ca.TestAuthority;
import network.assay.oracle.verify.fixture.ca.TestKey;
import network.assay.oracle.verify.fixture.ca.TestOcsp;
import network.assay.oracle.verify.fixture.fuzz.Mutator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** We never accept a chain, CRL or OCSP response that both the JDK and Bouncy Castle refuse. */
class PkixDifferentialTest {
  private static final long SEED = 0x5280;
  private static final List<String> KINDS = List.of("chain", "crl", "ocsp");
  private static final byte[] NONE = new byte[0];
  private static final Instant NOW = TestAuthority.NOW;
  private static final TestAuthority ROOT = TestAuthority.root("root");
  private static final TestAuthority LEAF = ROOT.issue(CertSpec.leaf("leaf"));

  /** One case from a source of randomness; without defects if {@code faulty} is false. */
  private interface Generator {
    Case next(SplittableRandom random, boolean faulty);
  }

  @Test
  void sample() {
    assertThat(KINDS).allSatisfy(kind -> compare(kind, 400));
  }

  @Test
  @Tag("deep")
  void deep() {
    assertThat(KINDS).allSatisfy(kind -> compare(kind, scaled(5_000, 400)));
  }

  private static void compare(String kind, int count) {
    Generator generator =
        switch (kind) {
          case "chain" -> PkixDifferentialTest::chain;
          case "crl" -> PkixDifferentialTest::crl;
          default -> PkixDifferentialTest::ocsp;
        };
    Case good = generator.next(new SplittableRandom(SEED), false);
    assertThat(weAccept(good)).isTrue();
    ReferenceValidators.PROVIDERS.forEach(
        provider -> assertThat(ReferenceValidators.refusal(provider, good)).isEmpty());
    Map<String, Long> onlyOurs = new TreeMap<>();
    int accepted = 0;
    for (long seed = SEED; seed < SEED + count; seed++) {
      Case given = generator.next(new SplittableRandom(seed), true);
      if (weAccept(given)) {
        accepted++;
        List<String> refusals =
            ReferenceValidators.PROVIDERS.stream()
                .map(provider -> ReferenceValidators.refusal(provider, given))
                .takeWhile(Optional::isPresent)
                .flatMap(Optional::stream)
                .toList();
        if (refusals.size() == ReferenceValidators.PROVIDERS.size()) {
          onlyOurs.putIfAbsent(refusals.toString(), seed);
        }
      }
    }
    System.out.printf("%s: %d cases from seed %d, %d accepted%n", kind, count, SEED, accepted);
    assertThat(onlyOurs).withFailMessage("Only we accept these, by seed: %s", onlyOurs).isEmpty();
    assertThat(accepted).isStrictlyBetween(count / 50, count - count / 4);
  }

  private static boolean weAccept(Case given) {
    try {
      List<Cert> path = given.path().stream().map(Cert::parse).toList();
      Cert leaf = path.getFirst();
      Cert root = Cert.parse(given.root());
      Chains.Result chain =
          Chains.verify(leaf, path, List.of(root), NOW, Chains.Rules.strict(), LinkCache.none());
      return chain instanceof Chains.Valid valid
          && valid.path().size() == path.size() + 1
          && (given.crl().length == 0 || clears(Crl.parse(given.crl()), leaf, root))
          && (given.ocsp().length == 0
              || OcspResponse.parse(given.ocsp()).judge(leaf, root, Optional.empty(), NOW).status()
                  == OcspResponse.Status.GOOD);
    } catch (AttestException refused) {
      return false;
    }
  }

  private static boolean clears(Crl crl, Cert leaf, Cert root) {
    return crl.problem(root, NOW, LinkCache.none()).isEmpty() && !crl.revokes(leaf.serial());
  }

  private static Case chain(SplittableRandom random, boolean faulty) {
    List<CertSpec> specs =
        List.of(
            CertSpec.ca("upper").pathLen(1),
            CertSpec.ca("lower"),
            CertSpec.leaf("leaf").extendedKeyUsage("1.3.6.1.5.5.7.3.2"));
    int target = random.nextInt(specs.size());
    int how = faulty ? random.nextInt(6) : -1;
    if (how == 0 || how == 1) {
      spoil(specs.get(target), random);
    }
    List<byte[]> path = new ArrayList<>();
    TestAuthority issuer = ROOT;
    for (int i = 0; i < specs.size(); i++) {
      TestAuthority next = issuer.issue(specs.get(i));
      path.addFirst(
          i == target && how > 1 ? mutated(next.der(), issuer.key(), random) : next.der());
      issuer = next;
    }
    return new Case(path, ROOT.der(), NONE, NONE);
  }

  private static void spoil(CertSpec spec, SplittableRandom random) {
    byte[] otherName = DerWriter.sequence(DerWriter.element(0xa4, DerWriter.name("another")));
    boolean critical = random.nextBoolean();
    switch (random.nextInt(10)) {
      case 0 -> spec.valid(around(random), around(random));
      case 1 -> spec.markedCa(random.nextBoolean());
      case 2 -> spec.pathLen(random.nextInt(2));
      case 3 -> spec.keyUsage(random.nextInt(-1, 256));
      case 4 -> spec.signedByAnother(TestKey.p256("another"));
      case 5 -> spec.issuer(DerWriter.name("another"));
      case 6 ->
          spec.extension(
              "2.5.29.30", critical, DerWriter.sequence(DerWriter.element(0xa0, otherName)));
      case 7 ->
          spec.extension(
              "2.5.29.36", critical, DerWriter.sequence(DerWriter.element(0x80, new byte[1])));
      case 8 -> spec.extension("2.5.29." + random.nextInt(14, 38), critical, DerWriter.nothing());
      default -> spec.extension("1.2.3.4", critical, DerWriter.nothing());
    }
  }

  /** The JDK allows 15 minutes of clock skew, so the times are whole hours from now. */
  private static Instant around(SplittableRandom random) {
    return NOW.plusSeconds(3_600L * random.nextInt(1, 3) * (random.nextBoolean() ? 1 : -1));
  }

  private static byte[] mutated(byte[] signed, TestKey key, SplittableRandom random) {
    DerMutator mutator = new DerMutator(random);
    return switch (random.nextInt(8)) {
      case 0 -> new Mutator(random.nextLong()).structural(signed);
      case 1 -> mutator.mutated(signed);
      default -> mutator.resigned(signed, key);
    };
  }

  private static Case crl(SplittableRandom random, boolean faulty) {
    byte[] crl = ROOT.crl(NOW.minusSeconds(3_600), NOW.plusSeconds(3_600), List.of(BigInteger.TEN));
    if (faulty && random.nextInt(4) == 0) {
      BigInteger serial = random.nextBoolean() ? LEAF.cert().serial() : BigInteger.TEN;
      crl =
          ROOT.crl(
              around(random),
              around(random),
              List.of(serial),
              random.nextInt(4) == 0 ? LEAF.key() : ROOT.key());
    } else if (faulty) {
      crl = mutated(crl, ROOT.key(), random);
    }
    return new Case(List.of(LEAF.der()), ROOT.der(), orGarbage(crl), NONE);
  }

  private static Case ocsp(SplittableRandom random, boolean faulty) {
    TestOcsp.Spec spec = TestOcsp.Spec.good(LEAF.cert(), ROOT);
    if (random.nextBoolean()) {
      CertSpec responder = CertSpec.leaf("responder").extendedKeyUsage(OcspResponse.OCSP_SIGNING);
      if (faulty && random.nextInt(3) == 0) {
        spoil(responder, random);
      }
      spec = spec.responder(ROOT.issue(responder));
    }
    byte[] response =
        switch (faulty ? random.nextInt(10) : -1) {
          case -1, 0 -> response(spec);
          case 1 ->
              response(
                  spec.status(List.of(TestOcsp.Status.values()).get(random.nextInt(3)))
                      .updates(around(random), around(random)));
          case 2 -> response(spec.responder(LEAF));
          case 3 -> new DerMutator(random).mutated(response(spec));
          default -> withMutatedBody(response(spec), spec.responder().key(), random);
        };
    return new Case(List.of(LEAF.der()), ROOT.der(), NONE, orGarbage(response));
  }

  private static byte[] response(TestOcsp.Spec spec) {
    return TestOcsp.response(spec, true);
  }

  private static byte[] withMutatedBody(byte[] response, TestKey key, SplittableRandom random) {
    Der typed = Der.of(response).sequence().skip(Der.ENUMERATED).read(0xa0).sequence();
    byte[] type = typed.any().element();
    byte[] basic = DerWriter.octets(mutated(typed.octets(), key, random));
    return DerWriter.sequence(
        DerWriter.enumerated(0), DerWriter.element(0xa0, DerWriter.sequence(type, basic)));
  }

  /** No bytes would mean that revocation is not checked. */
  private static byte[] orGarbage(byte[] bytes) {
    return bytes.length == 0 ? new byte[1] : bytes;
  }
}
