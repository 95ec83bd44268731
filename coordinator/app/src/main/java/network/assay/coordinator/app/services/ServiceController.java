package network.assay.coordinator.app.services;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Tells a service's owner its address and the health of its machines. */
@RestController
public class ServiceController {
  public static final String NO_SERVICES = "This coordinator offers no services.";

  private final Optional<ServiceDirectory> directory;
  private final Chain chain;

  public ServiceController(Optional<ServiceDirectory> directory, Chain chain) {
    this.directory = directory;
    this.chain = chain;
  }

  @Schema(description = "A service, which need not run yet. Nothing that it computes is verified.")
  record ServiceView(
      String address,
      long chainTimeS,
      boolean blocked,
      @Schema(description = "Why it gets no further machine; empty if it can") String lackOfRoom,
      int connectionsMax,
      int requestsPerS,
      long bytesPerS,
      List<ServiceMachine> machines) {}

  record ServiceMachine(
      Bytes32 orderHash,
      @Schema(description = "Whether its agent is attached to the relay") boolean connected,
      boolean healthy,
      @Schema(description = "Whether its provider has announced its end") boolean ending,
      @Schema(description = "The result of its last health check") String detail,
      @Schema(description = "Its custom domains whose proof is in DNS") List<String> domains,
      @Schema(description = "What keeps visitors from its names") List<String> warnings) {}

  record DomainProof(
      String address,
      @Schema(allowableValues = {"PROVEN", "MISSING", "UNKNOWN", "BLOCKED"}) String verdict,
      @Schema(description = "The name of the TXT record that proves it") String recordName,
      String recordValue) {}

  @Operation(summary = "The address, limits and machines of a wallet's service")
  @GetMapping("/v1/services/{wallet}/{name}")
  ServiceView service(@PathVariable("wallet") String wallet, @PathVariable("name") String name) {
    ServiceDirectory services = services();
    ServicesConfig config = services.config();
    Address owner = Address.fromHex(wallet);
    String host = config.hostOf(owner, name);
    List<Replica> replicas =
        services.find(host).map(found -> found.answeringTo(host)).orElse(List.of());
    return new ServiceView(
        config.addressOf(host),
        chain.nowS(),
        services.isBlocked(owner, host, List.of()),
        services.lackOfRoom(host).orElse(""),
        config.connectionsMax(),
        config.requestsPerS(),
        config.bytesPerS(),
        replicas.stream().map(ServiceController::machine).toList());
  }

  private static ServiceMachine machine(Replica replica) {
    return new ServiceMachine(
        replica.rental().orderHash(),
        replica.isConnected(),
        replica.isHealthy(),
        replica.isEnding(),
        replica.healthDetail(),
        replica.provenDomains(),
        replica.warnings());
  }

  @Operation(summary = "Checks in DNS whether a service may use a custom domain")
  @GetMapping("/v1/services/{wallet}/{name}/domains/{domain}")
  DomainProof serviceDomain(
      @PathVariable("wallet") String wallet,
      @PathVariable("name") String name,
      @PathVariable("domain") String domain) {
    ServiceTerms.requireDomain(domain);
    ServiceDirectory services = services();
    Address owner = Address.fromHex(wallet);
    String host = services.config().hostOf(owner, name);
    return new DomainProof(
        services.config().addressOf(domain),
        services.isBlocked(owner, host, List.of(domain))
            ? "BLOCKED"
            : services.proofs().check(domain, host).name(),
        ServiceTerms.proofRecord(domain),
        host);
  }

  private ServiceDirectory services() {
    return directory.orElseThrow(() -> RefusedException.notFound("NO_SERVICES", NO_SERVICES));
  }
}
