package network.assay.oracle.tools.device.mqtt;

import com.hivemq.client.mqtt.MqttClientSslConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import network.assay.contracts.service.ConfigProblem;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/**
 * The PEM files for a connection to a broker.
 *
 * @param authority replaces the Java runtime's certificate authorities
 * @param key of the client's certificate; by default in the same file
 */
public record BrokerTls(Optional<Path> authority, Optional<Path> certificate, Optional<Path> key) {
  public static BrokerTls of(Map<String, String> environment) {
    Function<String, Optional<Path>> file =
        name ->
            Optional.ofNullable(environment.get(name))
                .filter(value -> !value.isEmpty())
                .map(Path::of);
    return new BrokerTls(
        file.apply("ASSAY_MQTT_CA"), file.apply("ASSAY_MQTT_CERT"), file.apply("ASSAY_MQTT_KEY"));
  }

  MqttClientSslConfig config() {
    try {
      return MqttClientSslConfig.builder()
          .trustManagerFactory(authority.isPresent() ? trust(authority.get()) : null)
          .keyManagerFactory(certificate.isPresent() ? identity(certificate.get()) : null)
          .build();
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigProblem(
          "Cannot read ASSAY_MQTT_CA, ASSAY_MQTT_CERT or ASSAY_MQTT_KEY: " + e, e);
    }
  }

  private static TrustManagerFactory trust(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = emptyStore();
    for (Certificate root : certificates(file)) {
      store.setCertificateEntry("root" + store.size(), root);
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust;
  }

  private KeyManagerFactory identity(Path file) throws IOException, GeneralSecurityException {
    PrivateKeyInfo secret =
        read(key.orElse(file), PrivateKeyInfo.class, "unencrypted key").getFirst();
    KeyStore store = emptyStore();
    store.setKeyEntry(
        "client",
        new JcaPEMKeyConverter()
            .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
            .getPrivateKey(secret),
        new char[0],
        certificates(file).toArray(Certificate[]::new));
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, new char[0]);
    return keys;
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    return store;
  }

  private static List<Certificate> certificates(Path file)
      throws IOException, GeneralSecurityException {
    List<Certificate> all = new ArrayList<>();
    for (X509CertificateHolder each : read(file, X509CertificateHolder.class, "certificate")) {
      all.add(new JcaX509CertificateConverter().getCertificate(each));
    }
    return all;
  }

  private static <T> List<T> read(Path file, Class<T> type, String what) throws IOException {
    List<T> found = new ArrayList<>();
    try (PEMParser in = new PEMParser(Files.newBufferedReader(file))) {
      for (Object next = in.readObject(); next != null; next = in.readObject()) {
        Object value = next instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : next;
        if (type.isInstance(value)) {
          found.add(type.cast(value));
        }
      }
    }
    if (found.isEmpty()) {
      throw new ConfigProblem(file + " holds no " + what + " in PEM format.");
    }
    return found;
  }
}
