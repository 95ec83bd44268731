package network.assay.oracle.node.preflight;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.wire.DecisionQuery;
import network.assay.contracts.wire.OraclePeerGrpc;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.peer.PeerAddresses;
import network.assay.oracle.node.peer.PinnedTls;

/** Checks that each other committee member has a known address and responds with its own key. */
final class PeerChecks {
  private static final String PEER = "peer ";

  /** The first TLS handshake of a new process can take several seconds on a busy machine. */
  private static final long ANSWER_MS = 10_000;

  private final OracleConfig config;
  private final PeerAddresses addresses;
  private final Committee committee;
  private final Address self;

  PeerChecks(OracleConfig config, PeerAddresses addresses, Committee committee, Address self) {
    this.config = config;
    this.addresses = addresses;
    this.committee = committee;
    this.self = self;
  }

  /** Runs all peer checks, which includes connecting to every member. */
  List<Finding> all(NodeCertificate own) {
    List<Finding> found = new ArrayList<>(List.of(description()));
    configured().ifPresent(found::add);
    found.addAll(reachable(own));
    addresses
        .staleOverrides(committee.keys())
        .forEach(stale ->
            found.add(Finding.look("override", stale, "keep it only for a private route")));
    addresses
        .described()
        .published(self)
        .ifPresent(entry -> found.add(published(entry.ingress(), own.pin())));
    return found;
  }

  private Finding description() {
    if (config.network().isEmpty()) {
      return Finding.look(
          "network",
          "not set, so this node learns no new addresses and cannot test its own",
          "set it to the network's URL#ID");
    }
    return addresses
        .described()
        .problem()
        .map(problem ->
            Finding.look("network", problem, "check the setting; the known addresses stay in use"))
        .orElseGet(() -> Finding.good("network", "the description is readable"));
  }

  private static Finding published(HostPort address, Bytes32 pin) {
    return OracleProbe.dial(address, pin)
        ? Finding.good("published address", "this node's key answers at " + address)
        : Finding.look(
            "published address",
            "this node does not answer at " + address,
            "start it, open the port, or send the team its new address. Behind a router without"
                + " hairpin NAT this test always fails, so rely on assay oracle status");
  }

  Optional<Finding> configured() {
    if (committee.indexOf(self) < 0) {
      return Optional.empty();
    }
    Set<Address> known = addresses.peers(committee.keys()).keySet();
    List<Address> without =
        committee.keys().stream().filter(key -> !key.equals(self) && !known.contains(key)).toList();
    if (without.isEmpty()) {
      return Optional.of(Finding.good("peers", "all " + (committee.n() - 1) + " have an address"));
    }
    String found = "peers lacks " + without;
    if (config.network().isPresent()) {
      return Optional.of(
          Finding.look("peers", found, "ask the team to add them to the network's description"));
    }
    int named = committee.n() - 1 - without.size();
    String todo = "ask those operators where they listen, and add them";
    return Optional.of(
        named < 2 * committee.f()
            ? Finding.stop("peers", found, todo)
            : Finding.look("peers", found, todo));
  }

  private List<Finding> reachable(NodeCertificate own) {
    List<Future<Finding>> asked = new ArrayList<>();
    try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
      PinnedTls tls = new PinnedTls(own, calls);
      addresses
          .peers(committee.keys())
          .forEach((oracle, at) -> {
            int index = committee.indexOf(oracle);
            if (index >= 0 && !oracle.equals(self)) {
              var peer =
                  new OracleConfig.Peer(oracle, new OracleConfig.Listen(at.host(), at.port()));
              asked.add(calls.submit(() -> ask(tls, peer, committee.pins().get(index))));
            }
          });
    } // Closing the executor waits for all calls.
    return asked.stream().map(Future::resultNow).toList();
  }

  private static Finding ask(PinnedTls tls, OracleConfig.Peer peer, Bytes32 want) {
    AtomicReference<Optional<Bytes32>> shown = new AtomicReference<>(Optional.empty());
    ManagedChannel channel =
        tls.toPeer(
                peer.address().host(),
                peer.address().port(),
                pin -> {
                  shown.set(Optional.of(pin));
                  return pin.equals(want);
                })
            .build();
    String check = PEER + peer.oracle();
    try {
      var _ =
          OraclePeerGrpc.newBlockingStub(channel)
              .withDeadlineAfter(ANSWER_MS, TimeUnit.MILLISECONDS)
              .getDecision(DecisionQuery.getDefaultInstance());
      return Finding.good(check, "responds at " + peer.address());
    } catch (StatusRuntimeException e) {
      return judge(check, peer, want, shown.get(), e.getStatus().getCode());
    } finally {
      channel.shutdownNow();
    }
  }

  private static Finding judge(
      String check,
      OracleConfig.Peer peer,
      Bytes32 want,
      Optional<Bytes32> shown,
      Status.Code answer) {
    String at = " at " + peer.address();
    if (shown.isPresent() && !shown.get().equals(want)) {
      return Finding.look(
          check,
          "another node responds" + at + ", with pin " + shown.get(),
          "ask its operator for the correct address");
    }
    if (answer == Status.Code.NOT_FOUND) {
      // NOT_FOUND is the expected reply to the probe, which asks for the nonexistent decision 0.
      return Finding.good(check, "answers" + at);
    }
    return shown.isEmpty()
        ? Finding.look(
            check, "does not respond" + at, "ask its operator, and check the firewalls in between")
        : Finding.look(
            check,
            "responds" + at + " but rejects this node (" + answer + ")",
            "check that this node's TLS pin is registered on chain");
  }
}
