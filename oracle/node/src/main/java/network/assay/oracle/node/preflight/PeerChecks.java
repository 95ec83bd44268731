package network.assay.oracle.node.preflight;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.wire.DecisionQuery;
import network.assay.contracts.wire.OraclePeerGrpc;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.peer.PinnedTls;

/**
 * Whether the committee's other members have an address here, answer there, and are who they say.
 */
final class PeerChecks {
  private static final String PEER = "peer ";

  /** The first TLS handshake of a new process can take several seconds on a busy machine. */
  private static final long ANSWER_MS = 10_000;

  private PeerChecks() {}

  static List<Finding> configured(OracleConfig config, Committee committee, Address self) {
    if (committee.indexOf(self) < 0) {
      return List.of();
    }
    List<Address> without =
        committee.keys().stream()
            .filter(key -> !key.equals(self))
            .filter(key -> config.peers().stream().noneMatch(peer -> peer.oracle().equals(key)))
            .toList();
    if (without.isEmpty()) {
      return List.of(Finding.good("peers", "all " + (committee.n() - 1) + " have an address"));
    }
    int named = committee.n() - 1 - without.size();
    String found = "peers lacks " + without;
    String todo = "ask those operators where they listen, and add them";
    return List.of(
        named < 2 * committee.f()
            ? Finding.stop("peers", found, todo)
            : Finding.look("peers", found, todo));
  }

  static List<Finding> reachable(
      OracleConfig config, Committee committee, Address self, NodeCertificate own) {
    List<Future<Finding>> asked = new ArrayList<>();
    try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
      PinnedTls tls = new PinnedTls(own, calls);
      for (OracleConfig.Peer peer : config.peers()) {
        int index = committee.indexOf(peer.oracle());
        if (index >= 0 && !peer.oracle().equals(self)) {
          Bytes32 pin = committee.pins().get(index);
          asked.add(calls.submit(() -> ask(tls, peer, pin)));
        }
      }
    } // waits for all of them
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
      return Finding.good(check, "answers" + at); // there is no height 0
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
