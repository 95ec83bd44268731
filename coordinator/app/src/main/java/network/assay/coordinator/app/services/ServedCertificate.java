package network.assay.coordinator.app.services;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** The validity of the certificate that Caddy shows for a name. */
record ServedCertificate(Instant from, Instant until) {
  /** Caddy gets a missing certificate during the handshake. */
  private static final int HANDSHAKE_TIMEOUT_MS = 60_000;

  private static final Duration NOTICE_MAX = Duration.ofDays(14);

  /** Empty if Caddy shows none. */
  static Optional<ServedCertificate> read(ServicesConfig config, String name) {
    Recorder recorder = new Recorder();
    try (SSLSocket socket = recorder.socket()) {
      socket.connect(caddy(config), HANDSHAKE_TIMEOUT_MS);
      socket.setSoTimeout(HANDSHAKE_TIMEOUT_MS);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(name)));
      socket.setSSLParameters(parameters);
      socket.startHandshake();
    } catch (IOException | GeneralSecurityException _) {
      // The recorder ends every handshake.
    }
    return recorder.seen;
  }

  static boolean isCaddyListening(ServicesConfig config) {
    try (Socket socket = new Socket()) {
      socket.connect(caddy(config), HANDSHAKE_TIMEOUT_MS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static InetSocketAddress caddy(ServicesConfig config) {
    return new InetSocketAddress(config.host().orElse("127.0.0.1"), config.httpsPort());
  }

  boolean isValid(Instant now) {
    return now.isBefore(until);
  }

  /** Caddy renews with a third of the lifetime left, so at a sixth that has failed for long. */
  boolean expiresSoon(Instant now) {
    Duration sixth = Duration.between(from, until).dividedBy(6);
    return now.plus(sixth).isAfter(until) && now.plus(NOTICE_MAX).isAfter(until);
  }

  /** Reads a certificate without trusting it. Java need not know the operator's authority. */
  private static final class Recorder implements X509TrustManager {
    private Optional<ServedCertificate> seen = Optional.empty();

    SSLSocket socket() throws IOException, GeneralSecurityException {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {this}, null);
      return (SSLSocket) context.getSocketFactory().createSocket();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      X509Certificate own = chain[0];
      seen =
          Optional.of(
              new ServedCertificate(own.getNotBefore().toInstant(), own.getNotAfter().toInstant()));
      throw new CertificateException("The certificate is only read.");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("This is no server.");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
