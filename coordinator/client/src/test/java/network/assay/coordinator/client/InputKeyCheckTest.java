package network.assay.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import org.junit.jupiter.api.Test;

/** Refusals first: nothing is sealed to a key of which anything is unknown. */
class InputKeyCheckTest {
  private static final long NOW_S = 2_000_000;
  private static final Address ANY = Address.fromHex("0x" + "01".repeat(20));
  private static final Deployment AT =
      new Deployment(31_337, 0, ANY, "token", "1", ANY, ANY, ANY, ANY, ANY, ANY);
  private static final Secp256k1.PrivateKey DEVICE = key("device");

  private final InputKeyCheck check = new InputKeyCheck(AT, () -> Instant.ofEpochSecond(NOW_S));
  private final List<Bytes32> bound = new ArrayList<>();

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  private static InputKeyCheck.Offered offered(long validUntilS, Secp256k1.PrivateKey signer) {
    InputKey key = new InputKey(DEVICE.address(), Keccak.hashUtf8("x25519"), validUntilS);
    return new InputKeyCheck.Offered(key, key.sign(AT.marketDomain(), signer));
  }

  private String refusal(InputKeyCheck.Offered offered) {
    return check.refusal(offered, SealWish.TO_DEVICE, digest -> new byte[0]).orElse("");
  }

  /** Rules that accept whatever is bound, and note to what they were asked to bind it. */
  private SealWish accepting(boolean accepts) {
    return SealWish.attested(chainId ->
        new HardwareRules() {
          @Override
          public Bytes32 policy() {
            return Bytes32.ZERO;
          }

          @Override
          public Finding appraise(EvidencePackage evidence, Bytes32 binding) {
            assertThat(chainId).isEqualTo(31_337);
            bound.add(binding);
            return accepts
                ? Finding.accepted("a test's")
                : Finding.rejected("DEBUG", "a debugger", "none");
          }
        });
  }

  private static byte[] section(long madeAtS) {
    EvidencePackage made =
        new EvidencePackage(madeAtS, List.of(Evidence.of(Family.TDX, new byte[] {1})), List.of());
    return Bytes.start().u8(Family.TDX.code()).raw(made.encode()).toArray();
  }

  private Optional<String> attested(SealWish wish, byte[] section) {
    return check.refusal(offered(NOW_S + 7_200, DEVICE), wish, digest -> section);
  }

  @Test
  void aKeyThatTheDeviceDidNotSignIsRefused() {
    assertThat(refusal(offered(NOW_S + 7_200, key("stranger")))).contains("not signed");
    assertThat(refusal(offered(NOW_S + 7_200, DEVICE))).isEmpty();
  }

  @Test
  void aKeyNearItsEndOrForEverIsRefusedWithWhatToDo() {
    for (long left : new long[] {-1, 59, 86_401}) {
      assertThat(refusal(offered(NOW_S + left, DEVICE)))
          .contains("stale", "clock", "not " + left + " s");
    }
  }

  @Test
  void withoutEvidenceOrWithStaleOrMalformedOneNothingIsAttested() {
    assertThat(attested(accepting(true), new byte[0])).hasValueSatisfying(this::namesNoTee);
    assertThat(attested(accepting(true), new byte[] {0})).hasValueSatisfying(this::namesNoTee);
    assertThat(attested(accepting(true), new byte[] {2, 9}).orElse("")).contains("unusable");
    assertThat(attested(accepting(true), section(NOW_S - 86_401)).orElse("")).contains("stale");
    assertThat(attested(accepting(true), section(NOW_S + 301)).orElse("")).contains("stale");
    assertThat(bound).isEmpty();
  }

  private void namesNoTee(String why) {
    assertThat(why).contains("no evidence of a TEE");
  }

  @Test
  void thePolicyDecidesOverEvidenceBoundToThisKey() {
    assertThat(attested(accepting(false), section(NOW_S)).orElse(""))
        .contains("your policy", "DEBUG");
    assertThat(attested(accepting(true), section(NOW_S))).isEmpty();
    Bytes32 digest = check.digest(offered(NOW_S + 7_200, DEVICE));
    assertThat(bound).containsOnly(InputKey.reportData(digest));
  }
}
