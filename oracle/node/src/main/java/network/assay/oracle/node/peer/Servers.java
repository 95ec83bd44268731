package network.assay.oracle.node.peer;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.PeerPin;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.oracle.node.committee.WireCodec;
import network.assay.oracle.node.metrics.Metrics;

/** The two gRPC servers: a public one for agents and clients, and one only for other oracles. */
public final class Servers implements AutoCloseable {
  /** The size limit for messages on the public port. It fits a sample with proofs of 1 MiB. */
  static final int INGRESS_BYTES_MAX = 1024 * 1024 + 64 * 1024;

  private final Server ingress;
  private final Server peers;

  private Servers(Server ingress, Server peers) {
    this.ingress = ingress;
    this.peers = peers;
  }

  /** Returns the maximum size of a peer message in the largest allowed committee. */
  public static int peerBytesMax() {
    return WireCodec.bytesMax(Committee.SIZE_MAX, 2 * (Committee.SIZE_MAX - 1) / 3 + 1);
  }

  public static Servers start(
      PeerTransport transport,
      Directory directory,
      HostPort ingressAt,
      HostPort peersAt,
      BindableService ingressService,
      BindableService challengeService,
      BindableService attestationService,
      BindableService peerService,
      Optional<LargeServices> large,
      Optional<EvidenceServices> disputes,
      Metrics metrics,
      PeerProgress sight,
      Runnable wake)
      throws IOException {
    Predicate<Bytes32> invited =
        pin -> {
          boolean known = directory.known(pin);
          if (!known) {
            metrics.count("peer_unknown");
          }
          return known;
        };
    Runnable crowdedOut = () -> metrics.count("connections_crowded_out");
    ServerBuilder<?> forAgents =
        transport
            .forAgents(ingressAt.host(), ingressAt.port(), crowdedOut)
            .intercept(new Waking(wake))
            .maxInboundMessageSize(INGRESS_BYTES_MAX)
            .addStreamTracerFactory(new LargeMessages(INGRESS_BYTES_MAX))
            .addService(ServerInterceptors.intercept(ingressService, new CallLimit(metrics)))
            .addService(ServerInterceptors.intercept(attestationService, new CallLimit(metrics)))
            .addService(
                ServerInterceptors.intercept(
                    challengeService, new CallLimit(metrics, CallLimit.WAITING_MAX)));
    large.ifPresent(services -> services.addToIngress(forAgents, metrics));
    disputes.stream()
        .flatMap(both -> Stream.concat(Stream.of(both.disputes()), both.programs().stream()))
        .forEach(service ->
            forAgents.addService(
                ServerInterceptors.intercept(
                    service, new FairCalls(FairCalls.Limits.DEFAULTS, metrics))));
    Server ingress = forAgents.build().start();
    try {
      ServerBuilder<?> forPeers =
          transport
              .forPeers(peersAt.host(), peersAt.port(), invited, crowdedOut)
              .intercept(new Waking(wake))
              .addStreamTracerFactory(new UnreadableMessageCounter(metrics))
              .maxInboundMessageSize(peerBytesMax())
              .addService(authenticated(peerService, directory, metrics, sight));
      large.ifPresent(services ->
          forPeers
              .maxInboundMessageSize(Math.max(peerBytesMax(), services.bytesMax()))
              .addService(authenticated(services.peers(), directory, metrics, sight)));
      disputes
          .flatMap(EvidenceServices::programs)
          .ifPresent(
              service -> forPeers.addService(authenticated(service, directory, metrics, sight)));
      Server peers = forPeers.build().start();
      return new Servers(ingress, peers);
    } catch (IOException | RuntimeException e) {
      ingress.shutdownNow();
      throw e;
    }
  }

  private static ServerServiceDefinition authenticated(
      BindableService service, Directory directory, Metrics metrics, PeerProgress sight) {
    return ServerInterceptors.intercept( // The last interceptor runs first.
        service, new SenderInterceptor(directory, metrics, sight), PeerPin.interceptor());
  }

  /**
   * The services that transfer evidence on the public port.
   *
   * @param programs handles the files of re-run programs, and is also served on the peer port
   */
  public record EvidenceServices(
      BindableService disputes, Optional<? extends BindableService> programs) {}

  /** The audit services for the public and the peer port, and their larger message size limit. */
  public record LargeServices(BindableService ingress, BindableService peers, int bytesMax) {
    private void addToIngress(ServerBuilder<?> server, Metrics metrics) {
      server
          .maxInboundMessageSize(bytesMax)
          .addService(
              ServerInterceptors.intercept(
                  ingress,
                  new AuditLimits(
                      new CallLimit(metrics), new FairCalls(FairCalls.Limits.DEFAULTS, metrics))));
    }
  }

  /** Gives GetAudits its own call limit, so that slow readers cannot block evidence uploads. */
  private record AuditLimits(CallLimit queries, FairCalls others) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      String method = call.getMethodDescriptor().getFullMethodName();
      return method.equals(OracleAuditsGrpc.getGetAuditsMethod().getFullMethodName())
          ? queries.interceptCall(call, headers, next)
          : others.interceptCall(call, headers, next);
    }
  }

  /** A server's listen address. Port 0 selects a free port. */
  public record HostPort(String host, int port) {}

  public int ingressPort() {
    return ingress.getPort();
  }

  public int peerPort() {
    return peers.getPort();
  }

  @Override
  public void close() {
    try {
      // Requests in progress get time to finish. Peers resend whatever is cut off.
      boolean _ = ingress.shutdown().awaitTermination(2, TimeUnit.SECONDS);
      ingress.shutdownNow();
      peers.shutdownNow();
      boolean ended =
          ingress.awaitTermination(5, TimeUnit.SECONDS)
              && peers.awaitTermination(5, TimeUnit.SECONDS);
      if (!ended) {
        throw new IllegalStateException("a gRPC server did not stop within 10 s");
      }
    } catch (InterruptedException e) {
      ingress.shutdownNow();
      peers.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
