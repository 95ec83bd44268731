package network.assay.coordinator.app.services;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/**
 * Checks that visitors can reach one service's names: that DNS proves its custom domains, and that
 * Caddy has a certificate for each. Its replicas share it, so a move keeps the verdicts.
 */
final class ServiceNames {
  private static final Duration WELL_FOR = Duration.ofMinutes(5);
  private static final Duration UNWELL_FOR = Duration.ofSeconds(30);

  /** Caddy gets a missing certificate during the handshake. */
  private static final int HANDSHAKE_TIMEOUT_MS = 60_000;

  private final String host;
  private final ServicesConfig config;
  private final DomainProofs proofs;
  private final Set<String> proven = ConcurrentHashMap.newKeySet();
  private final Map<String, Boolean> hasCertificate = new ConcurrentHashMap<>();

  ServiceNames(String host, ServicesConfig config, DomainProofs proofs) {
    this.host = host;
    this.config = config;
    this.proofs = proofs;
  }

  String host() {
    return host;
  }

  boolean isProven(String domain) {
    return proven.contains(domain);
  }

  /** Returns the pause before the next check. An outage of DNS changes nothing. */
  Duration checkDomains(List<String> domains) {
    for (String domain : domains) {
      switch (proofs.check(domain, host)) {
        case PROVEN -> proven.add(domain);
        case MISSING -> proven.remove(domain);
        case UNKNOWN -> {}
      }
    }
    return proven.containsAll(domains) ? WELL_FOR : UNWELL_FOR;
  }

  /**
   * Also makes Caddy get the certificates before the first visitor comes. Authorities limit failed
   * attempts, so a missing one is not retried often.
   */
  Duration checkCertificates(List<String> domains) {
    List<String> names =
        Stream.concat(Stream.of(host), domains.stream().filter(proven::contains)).toList();
    names.forEach(name -> hasCertificate.put(name, showsCertificate(name)));
    return WELL_FOR;
  }

  private boolean showsCertificate(String name) {
    try (SSLSocket socket = (SSLSocket) SSLSocketFactory.getDefault().createSocket()) {
      socket.connect(
          new InetSocketAddress(config.host().orElse("127.0.0.1"), config.httpsPort()),
          HANDSHAKE_TIMEOUT_MS);
      socket.setSoTimeout(HANDSHAKE_TIMEOUT_MS);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(name)));
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return true;
    } catch (IOException e) {
      // Java need not trust the operator's authority.
      return e.getCause() instanceof CertificateException;
    }
  }

  /** What keeps visitors from its names, as sentences for the owner. */
  List<String> warnings(List<String> domains) {
    Stream<String> unproven =
        domains.stream()
            .filter(domain -> !proven.contains(domain))
            .map(domain ->
                "The coordinator has found no TXT record %s with %s."
                    .formatted(ServiceTerms.proofRecord(domain), host));
    Stream<String> uncertified =
        Stream.concat(Stream.of(host), domains.stream())
            .filter(name -> !hasCertificate.getOrDefault(name, true))
            .map(name ->
                name
                    + " has no certificate, so visitors cannot reach it. Check its DNS, or tell the coordinator's operator.");
    return Stream.concat(unproven, uncertified).toList();
  }

  /** Forgets the domains that no replica has any more. */
  void keepOnly(Set<String> domains) {
    proven.retainAll(domains);
    hasCertificate.keySet().removeIf(name -> !name.equals(host) && !domains.contains(name));
  }
}
