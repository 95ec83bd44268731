package network.assay.coordinator.app.services;

import com.google.common.net.InetAddresses;
import com.google.common.net.InternetDomainName;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.service.ConfigProblem;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The section {@code services} of coordinator.json. docs/reference/configuration.md describes each
 * key.
 */
public record ServicesConfig(
    String domain,
    Optional<String> host,
    @DefaultValue("443") int httpsPort,
    @DefaultValue("80") int httpPort,
    Optional<Integer> publicPort,
    @DefaultValue("8482") int relayPort,
    Optional<Integer> publicRelayPort,
    Optional<Path> storageFolder,
    @DefaultValue("caddy") String caddy,
    @DefaultValue("https://acme-v02.api.letsencrypt.org/directory") URI acmeUrl,
    Optional<String> acmeEmail,
    Optional<Path> acmeRootFile,
    @DefaultValue("false") boolean localAuthority,
    Optional<Path> certificateFile,
    Optional<Path> certificateKeyFile,
    Optional<String> dnsServer,
    Optional<Path> blockFile,
    @DefaultValue("200") int servicesMax,
    @DefaultValue("256") int connectionsMax,
    @DefaultValue("2000") int requestsPerS,
    @DefaultValue("12500000") long bytesPerS) {
  private static final int PORT_MAX = 65_535;
  private static final int HTTPS = 443;

  public ServicesConfig {
    require(
        ServiceTerms.isDomain(domain),
        "'domain' must be a domain in lower case, such as assay-apps.example.");
    requireRange("httpsPort", httpsPort, 1, PORT_MAX);
    requireRange("httpPort", httpPort, 1, PORT_MAX);
    requireRange("publicPort", publicPort.orElse(HTTPS), 1, PORT_MAX);
    requireRange("relayPort", relayPort, 1, PORT_MAX);
    requireRange("publicRelayPort", publicRelayPort.orElse(relayPort), 1, PORT_MAX);
    requireRange("servicesMax", servicesMax, 1, 1_000);
    requireRange("connectionsMax", connectionsMax, 1, ServiceTerms.CONNECTIONS_MAX);
    requireRange("requestsPerS", requestsPerS, 1, 1_000_000);
    requireRange("bytesPerS", bytesPerS, 2L * ServiceTerms.CHUNK_BYTES, 10_000_000_000L);
    require(
        certificateFile.isPresent() == certificateKeyFile.isPresent(),
        "Set both 'certificateFile' and 'certificateKeyFile', or neither.");
    require(
        !localAuthority || (acmeEmail.isEmpty() && acmeRootFile.isEmpty()),
        "'localAuthority' cannot be used with 'acmeEmail' or 'acmeRootFile'.");
  }

  String hostOf(Address wallet, String name) {
    return ServiceTerms.label(wallet, name) + "." + domain;
  }

  /** The address at which visitors reach a host name. */
  String addressOf(String hostName) {
    int port = publicPort.orElse(httpsPort);
    return "https://" + hostName + (port == HTTPS ? "" : ":" + port);
  }

  /** Browsers share cookies, and trust for requests, within one registered domain. */
  public void requireApartFrom(String coordinatorHost) {
    if (!InetAddresses.isUriInetAddress(coordinatorHost)
        && site(coordinatorHost).equals(site(domain))) {
      throw new ConfigProblem(
          "services.domain %s and the coordinator's host %s both belong to %s. Register another domain for services."
              .formatted(domain, coordinatorHost, site(domain)));
    }
  }

  /** Below an unknown suffix, the last two labels count as the registered domain. */
  private static String site(String hostName) {
    InternetDomainName name = InternetDomainName.from(hostName);
    if (name.isUnderPublicSuffix()) {
      return name.topPrivateDomain().toString();
    }
    List<String> labels = name.parts();
    return name.isPublicSuffix()
        ? name.toString()
        : String.join(".", labels.subList(Math.max(0, labels.size() - 2), labels.size()));
  }

  private static void requireRange(String key, long value, long min, long max) {
    require(value >= min && value <= max, "'%s' must be from %d to %d.".formatted(key, min, max));
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
