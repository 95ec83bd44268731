package network.assay.oracle.verify.attest.job;

import java.util.List;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.x509.Cert;

/**
 * Restricts the use of simulated TEEs. No production configuration trusts the simulator's root. An
 * operator must opt in with an exact sentence, and only on a development chain.
 */
public final class Simulator {
  /** The opt-in value, which is long so that it cannot be set by accident. */
  public static final String SENTENCE =
      "I run a development network and accept evidence that proves nothing";

  /** The chain id of Assay's devnet, Anvil and Hardhat. */
  private static final long DEVELOPMENT_CHAIN = 31_337;

  /** The purpose of each certificate in a simulator's root file. Only the first is required. */
  private static final List<Anchor> ROOTS =
      List.of(Anchor.INTEL_SGX, Anchor.NVIDIA_DEVICE, Anchor.NVIDIA_RIM);

  private Simulator() {}

  /**
   * Trusts only the simulator's roots in this file: for hosts, GPUs and GPU manifests, in order.
   */
  public static TrustAnchors anchors(byte[] rootFile) {
    List<Cert> roots = Cert.parseAll(rootFile, ROOTS.size());
    TrustAnchors.Builder anchors = TrustAnchors.builder();
    for (int i = 0; i < roots.size(); i++) {
      anchors.trust(ROOTS.get(i), roots.get(i));
    }
    return anchors.build();
  }

  static boolean isTrustedBy(TrustAnchors anchors) {
    List<String> intel =
        TrustAnchors.production().of(Anchor.INTEL_SGX).stream().map(Cert::sha256).toList();
    return !anchors.of(Anchor.INTEL_SGX).stream().map(Cert::sha256).allMatch(intel::contains);
  }

  /**
   * Requires the exact opt-in sentence and a development chain.
   *
   * @param given the configured value
   * @throws IllegalArgumentException if either requirement is not met
   */
  public static void require(String given, long chainId) {
    if (!given.equals(SENTENCE)) {
      throw new IllegalArgumentException(
          "a simulated TEE proves nothing: expected simulator = \""
              + SENTENCE
              + "\", got \""
              + given
              + "\"");
    }
    if (chainId != DEVELOPMENT_CHAIN) {
      throw new IllegalArgumentException(
          "a simulated TEE proves nothing: expected it on chain "
              + DEVELOPMENT_CHAIN
              + " only, got chain "
              + chainId);
    }
  }
}
