package network.assay.coordinator.app.services;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import network.assay.contracts.client.HealthReading;

/** Warns the operator before a certificate of the services' own domain expires. */
public final class CertificateWatch {
  private final ServiceDirectory directory;
  private final InstantSource clock;
  private volatile Optional<ServedCertificate> wildcard = Optional.empty();

  public CertificateWatch(ServiceDirectory directory, InstantSource clock) {
    this.directory = directory;
    this.clock = clock;
  }

  /** Asks Caddy, because a renewed file has no effect before a restart. */
  public void refresh() {
    ServicesConfig config = directory.config();
    if (config.certificateFile().isPresent()) {
      wildcard = ServedCertificate.read(config, "any." + config.domain()).or(() -> wildcard);
    }
  }

  public HealthReading health() {
    Instant now = clock.instant();
    return wildcard
        .filter(served -> served.expiresSoon(now))
        .map(served ->
            "The wildcard certificate is valid only until %s. Renew services.certificateFile, and restart."
                .formatted(served.until()))
        .or(() -> unrenewed(now))
        .map(HealthReading::degraded)
        .orElseGet(() -> HealthReading.up("No certificate expires soon."));
  }

  /** A custom domain depends on its owner's DNS, so only that owner is warned about it. */
  private Optional<String> unrenewed(Instant now) {
    return directory.names().stream()
        .flatMap(names -> names.expiry(names.host(), now).stream())
        .findFirst()
        .map(warning -> warning + " Caddy has not renewed it; see the log.");
  }
}
