package network.assay.contracts.service;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import network.assay.contracts.protocol.Bytes32;

/**
 * A trust manager that accepts a single certificate whose pin (the hash of its public key) is
 * trusted. TLS itself proves that the peer holds the private key. Names, issuers and dates are
 * ignored on purpose: a wrong clock must not disconnect oracles, and a key is revoked by removing
 * its pin from the blockchain. No certificate authority can add a peer.
 */
final class PinnedTrust extends X509ExtendedTrustManager {
  private final Predicate<Bytes32> isTrusted;

  /** Calls {@code isTrusted} at every handshake, so a committee rotation needs no restart. */
  PinnedTrust(Predicate<Bytes32> isTrusted) {
    this.isTrusted = isTrusted;
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    if (chain == null || chain.length != 1) {
      throw new CertificateException(
          "expected one self-signed certificate, got a chain of "
              + (chain == null ? 0 : chain.length));
    }
    Bytes32 pin = NodeCertificate.pinOf(chain[0].getPublicKey());
    if (!isTrusted.test(pin)) {
      throw new CertificateException("the key with pin " + pin + " is not one of the pinned keys");
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
