package network.assay.coordinator.app.services;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/**
 * Checks that visitors can reach one service's names: that DNS proves its custom domains, and that
 * Caddy has a certificate for each. Its replicas share it, so a move keeps the verdicts.
 */
final class ServiceNames {
  private static final Duration WELL_FOR = Duration.ofMinutes(5);
  private static final Duration UNWELL_FOR = Duration.ofSeconds(30);
  private static final Duration CADDY_START = Duration.ofSeconds(3);

  /** Let's Encrypt allows five failures an hour for a name. */
  private static final Duration UNCERTIFIED_FOR = Duration.ofMinutes(15);

  private final String host;
  private final ServicesConfig config;
  private final DomainProofs proofs;
  private final Set<String> proven = ConcurrentHashMap.newKeySet();
  private final Map<String, Optional<ServedCertificate>> certificates = new ConcurrentHashMap<>();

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
    boolean isStarting = !ServedCertificate.isCaddyListening(config);
    List<String> names =
        Stream.concat(Stream.of(host), domains.stream().filter(proven::contains)).toList();
    names.forEach(name -> certificates.put(name, ServedCertificate.read(config, name)));
    if (isStarting) {
      return CADDY_START;
    }
    return names.stream().anyMatch(this::lacksCertificate) ? UNCERTIFIED_FOR : WELL_FOR;
  }

  /** A sentence about a name whose certificate expires soon, or has expired. */
  Optional<String> expiry(String name, Instant now) {
    return certificates
        .getOrDefault(name, Optional.empty())
        .filter(served -> served.expiresSoon(now))
        .map(served ->
            "The certificate of %s is valid only until %s.".formatted(name, served.until()));
  }

  /** False until the name has been checked. */
  private boolean lacksCertificate(String name) {
    Optional<ServedCertificate> served = certificates.getOrDefault(name, Optional.empty());
    return certificates.containsKey(name)
        && served.filter(found -> found.isValid(Instant.now())).isEmpty();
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
            .filter(this::lacksCertificate)
            .map(name ->
                name
                    + " has no certificate, so visitors cannot reach it. Check its DNS, or tell the coordinator's operator.");
    Stream<String> expiring =
        Stream.concat(Stream.of(host), domains.stream())
            .flatMap(name -> expiry(name, Instant.now()).stream());
    return Stream.of(unproven, uncertified, expiring).flatMap(each -> each).toList();
  }

  /** Forgets the domains that no replica has any more. */
  void keepOnly(Set<String> domains) {
    proven.retainAll(domains);
    certificates.keySet().removeIf(name -> !name.equals(host) && !domains.contains(name));
  }
}
