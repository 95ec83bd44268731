package network.assay.oracle.models.hub;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import network.assay.oracle.inference.manifest.ModelException;
import org.jspecify.annotations.Nullable;

/** Opens connections with the environment's proxy and certificate authorities. */
public final class Connections {
  private final HubSettings settings;
  private @Nullable SSLSocketFactory sockets;

  public Connections(Map<String, String> environment) {
    this(new HubSettings(environment));
  }

  Connections(HubSettings settings) {
    this.settings = settings;
  }

  public HttpURLConnection open(URI url) throws IOException {
    Optional<URI> proxy = settings.proxy(url);
    HttpURLConnection connection =
        proxy.isPresent()
            ? through(proxy.get(), url)
            : (HttpURLConnection) url.toURL().openConnection();
    if (connection instanceof HttpsURLConnection secure) {
      settings.certificates().map(this::trusting).ifPresent(secure::setSSLSocketFactory);
    }
    return connection;
  }

  private static HttpURLConnection through(URI proxy, URI url) throws IOException {
    String[] credentials = Objects.requireNonNullElse(proxy.getUserInfo(), "").split(":", 2);
    if (credentials.length == 2) {
      // By default the JDK refuses to send a proxy's password for an HTTPS tunnel.
      System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    }
    InetSocketAddress address =
        InetSocketAddress.createUnresolved(
            proxy.getHost(), proxy.getPort() < 0 ? 80 : proxy.getPort());
    HttpURLConnection connection =
        (HttpURLConnection) url.toURL().openConnection(new Proxy(Proxy.Type.HTTP, address));
    connection.setAuthenticator(
        new Authenticator() {
          @Override
          protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            return credentials.length == 2 && getRequestorType() == RequestorType.PROXY
                ? new PasswordAuthentication(credentials[0], credentials[1].toCharArray())
                : null;
          }
        });
    return connection;
  }

  private synchronized SSLSocketFactory trusting(Path bundle) {
    if (sockets == null) {
      try (InputStream in = new BufferedInputStream(Files.newInputStream(bundle))) {
        KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
        roots.load(null, null);
        for (Certificate root : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
          roots.setCertificateEntry("root" + roots.size(), root);
        }
        TrustManagerFactory trust =
            TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(roots);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        sockets = context.getSocketFactory();
      } catch (IOException | GeneralSecurityException e) {
        throw new ModelException(
            "Cannot read the certificates in " + bundle + " (SSL_CERT_FILE or REQUESTS_CA_BUNDLE).",
            e);
      }
    }
    return sockets;
  }
}
