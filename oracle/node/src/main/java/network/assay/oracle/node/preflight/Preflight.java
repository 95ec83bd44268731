package network.assay.oracle.node.preflight;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Web3SignerTx;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.service.preflight.HostChecks;
import network.assay.contracts.service.preflight.PolicyChecks;
import network.assay.contracts.service.preflight.RpcChecks;
import network.assay.oracle.node.config.ConfiguredFiles;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.peer.PeerAddresses;

/**
 * Checks everything that a node needs, in the order in which problems should be fixed. Checks that
 * depend on a failed one are skipped. It sends no transaction and writes nothing.
 */
public final class Preflight {
  private final OracleConfig config;
  private final boolean fileIsNewest;
  private final List<Finding> found = new ArrayList<>();

  private Preflight(OracleConfig config, boolean fileIsNewest) {
    this.fileIsNewest = fileIsNewest;
    this.config = config;
  }

  public static List<Finding> all(OracleConfig config) {
    return new Preflight(config, false).run(true);
  }

  /**
   * Runs the checks that precede a start. It does not test the RPC provider's limits or the models,
   * and does not connect to the peers, which may be starting too.
   *
   * @param fileIsNewest true if the operator confirms that the database is current, although it
   *     lacks some of the key's transactions
   */
  public static List<Finding> beforeStart(OracleConfig config, boolean fileIsNewest) {
    return new Preflight(config, fileIsNewest).run(false);
  }

  private List<Finding> run(boolean everything) {
    found.add(HostChecks.disk(config.dataFolder()));
    Optional<Address> key = file("signing key", () -> ConfiguredFiles.key(config).address());
    Optional<NodeCertificate> tls = file("TLS key", () -> NodeCertificate.load(config.tlsFile()));
    Optional<Deployment> deployment =
        file("address book", () -> ConfiguredFiles.deployment(config));
    if (deployment.isPresent()) {
      found.addAll(new RpcChecks("rpcUrls").run(config.rpcUrls(), deployment.get().chainId()));
      if (found.stream().noneMatch(Finding::stops) && key.isPresent() && tls.isPresent()) {
        onChain(deployment.get(), key.get(), tls.get(), everything);
      }
    }
    if (key.isPresent() && tls.isPresent()) {
      new SecondProcess(config, key.get(), tls.get().pin(), OracleProbe.FIRST_TIMEOUT)
          .find()
          .ifPresent(found::add);
    }
    config
        .attestation()
        .ifPresent(section -> {
          found.addAll(policy(section.policyFile()));
          section.containerPolicyFile().ifPresent(file -> found.addAll(policy(file)));
        });
    if (everything) {
      config.inference().ifPresent(section -> found.add(models(section.models())));
    }
    return List.copyOf(found);
  }

  static List<Finding> policy(Path file) {
    try {
      return PolicyChecks.of(file).stream()
          .map(problem -> Finding.look(PolicyChecks.CHECK, problem, PolicyChecks.REMEDY))
          .toList();
    } catch (ConfigProblem e) {
      return List.of(
          Finding.stop(
              PolicyChecks.CHECK,
              String.valueOf(e.getMessage()),
              "restore your network's policy, because a new one lacks the running machines. Create a first one with assay attest pin"));
    }
  }

  private static Finding models(List<String> names) {
    return Finding.look(
        "models",
        "configured, but not tested: " + String.join(", ", names),
        "compare them with assay models ls, and watch the log of assay oracle up");
  }

  private static Finding signer(OracleConfig.Payer payer) {
    try {
      return Finding.good(
          "payer",
          Web3SignerTx.open(payer.signerUrl(), payer.address()).address() + " at its signer");
    } catch (ConfigProblem e) {
      return Finding.look(
          "payer",
          String.valueOf(e.getMessage()),
          "start the signer, or correct the setting payer; other oracles send the reports meanwhile");
    }
  }

  private <T> Optional<T> file(String check, Supplier<T> opened) {
    try {
      T value = opened.get();
      found.add(Finding.good(check, value instanceof Address address ? address.hex() : "readable"));
      return Optional.of(value);
    } catch (ConfigProblem e) {
      found.add(
          Finding.stop(
              check,
              String.valueOf(e.getMessage()),
              "create keys with assay oracle init, and the address book with assay deploy"));
      return Optional.empty();
    }
  }

  private void onChain(Deployment at, Address key, NodeCertificate tls, boolean everything) {
    Address payer = config.payer().map(OracleConfig.Payer::address).orElse(key);
    config.payer().ifPresent(other -> found.add(signer(other)));
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(config.rpcUrls(), at.chainId()))) {
      found.add(HostChecks.clock(rpc));
      EndpointChecks.stagger(rpc, config.staggerMs()).ifPresent(found::add);
      Finding code = SeatChecks.code(rpc, at);
      found.add(code);
      if (code.stops()) {
        return;
      }
      AssayContracts contracts = new AssayContracts(rpc, at);
      found.add(new SigningHistory(config, contracts, key, fileIsNewest).check());
      SeatChecks seat = new SeatChecks(rpc, contracts, key, payer);
      found.addAll(seat.run(tls.pin(), config.retentionS()));
      PeerAddresses addresses =
          everything
              ? PeerAddresses.preview(config, contracts)
              : PeerAddresses.saved(config, contracts);
      PeerChecks peers = new PeerChecks(config, addresses, seat.committee(), key);
      if (everything) {
        found.addAll(peers.all(tls));
        found.addAll(RpcChecks.plan(rpc, RpcNeeds.Role.ORACLE));
      } else {
        peers.configured().ifPresent(found::add);
      }
    } catch (RpcException | ProtocolException e) {
      found.add(interrupted(e));
    }
  }

  /**
   * Reports an RPC failure. It prevents a start unless the database was already compared with the
   * key's transactions on chain.
   */
  private Finding interrupted(RuntimeException cause) {
    return found.stream().anyMatch(one -> one.check().equals(SigningHistory.FILE))
        ? Finding.look(
            "chain", String.valueOf(cause.getMessage()), "try again, or add an endpoint to rpcUrls")
        : SigningHistory.unchecked(cause);
  }
}
