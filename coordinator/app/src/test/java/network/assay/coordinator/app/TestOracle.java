package network.assay.coordinator.app;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.JobQuery;
import network.assay.contracts.wire.JobView;
import network.assay.contracts.wire.OracleIngressGrpc;
import network.assay.contracts.wire.OracleStatus;
import network.assay.contracts.wire.StatusQuery;
import network.assay.coordinator.app.agents.OracleTarget;

/** An oracle's answers to whoever asks. */
final class TestOracle extends OracleIngressGrpc.OracleIngressImplBase implements AutoCloseable {
  final Map<Long, JobView> views = new ConcurrentHashMap<>();
  private final NodeCertificate certificate;
  private final Server server;
  private final Map<Long, Integer> queries = new ConcurrentHashMap<>();

  TestOracle() throws IOException {
    this(NodeCertificate.generate());
  }

  private TestOracle(NodeCertificate certificate) throws IOException {
    this.certificate = certificate;
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .sslContext(Tls.serverForAll(certificate, pin -> false))
            .addService(this)
            .build()
            .start();
  }

  /** Stops this server, and returns one with the same TLS key on another port. */
  TestOracle move() throws IOException {
    TestOracle moved = new TestOracle(certificate);
    close();
    return moved;
  }

  OracleTarget target() {
    return new OracleTarget("127.0.0.1:" + server.getPort(), certificate.pin());
  }

  int queries(long jobId) {
    return queries.getOrDefault(jobId, 0);
  }

  @Override
  public void getJob(JobQuery query, StreamObserver<JobView> reply) {
    queries.merge(query.getJobId(), 1, Integer::sum);
    JobView view =
        views.getOrDefault(query.getJobId(), JobView.newBuilder().setPhase("UNKNOWN").build());
    reply.onNext(query.getWithResult() ? view : view.toBuilder().clearCiphertext().build());
    reply.onCompleted();
  }

  @Override
  public void getStatus(StatusQuery query, StreamObserver<OracleStatus> reply) {
    reply.onNext(OracleStatus.newBuilder().setHealth("UP").build());
    reply.onCompleted();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
