package network.assay.oracle.verify.attest.job;

import java.util.List;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.x509.Cert;

/**
 * The terms on which a simulated device may be used or believed. Its root is in no production
 * anchor; and whoever wants it must say so, whole, on a chain that holds no money.
 */
public final class Simulator {
  /** The only value that switches it on: nobody types it by accident. */
  public static final String SENTENCE =
      "I run a development network and accept evidence that proves nothing";

  /** Development chains of this project and of Anvil and Hardhat. */
  private static final long DEVELOPMENT_CHAIN = 31_337;

  /** The order of the certificates in a simulator's root file. Only the first is required. */
  private static final List<Anchor> ROOTS =
      List.of(Anchor.INTEL_SGX, Anchor.NVIDIA_DEVICE, Anchor.NVIDIA_RIM);

  private Simulator() {}

  /**
   * Trusts the roots of a simulated host, of its GPU and of that GPU's manifests, and no others.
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
   * Refuses everything but the whole sentence on a development chain.
   *
   * @param given what the configuration says
   * @throws IllegalArgumentException in one sentence, with got and want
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
