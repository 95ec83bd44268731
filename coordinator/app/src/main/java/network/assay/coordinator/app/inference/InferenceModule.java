package network.assay.coordinator.app.inference;

import io.grpc.BindableService;
import io.grpc.Channel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.wire.SignedStruct;
import network.assay.coordinator.app.pay.ForwardedPayments;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.Workload;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Wires the inference market into a coordinator. */
public final class InferenceModule implements AutoCloseable {
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final InferenceChain chain;
  private final ModelDirectory models;
  private final OfferBook offers;
  private final DemandCounter demandCounter;
  private final DemandBoard demandBoard;
  private final ModelSales sales;
  private final SessionKeeper keeper;
  private final Sessions sessions;
  private final Probes probes;
  private final AnswerBuyer answers;
  private final SaleDiagnosis diagnosis;
  private final AuditRecords auditRecords;
  private final Receipts receipts;
  private final InterruptedRequests interrupted;
  private final RequestRelay relay;
  private final Purchases purchases;
  private final AgentInferenceService agents;

  /**
   * What the module uses.
   *
   * @param tokenizers downloads and checks a model's tokenizer
   * @param oracles by TLS pin
   * @param members those of them that no rotation has replaced
   * @param seats the committee's size
   * @param authenticate returns the device that signed a fresh AgentHello, or throws
   * @param key signs the requests of x402 clients; the same in all coordinators of a database
   */
  public record Dependencies(
      InferenceChain chain,
      JdbcClient jdbc,
      List<Workload> workloads,
      Function<Manifest, LocalModel> tokenizers,
      Supplier<Map<Bytes32, Channel>> oracles,
      Supplier<Map<Bytes32, Channel>> members,
      IntSupplier seats,
      Function<SignedStruct, Address> authenticate,
      Secp256k1.PrivateKey key,
      LongSupplier clockMs,
      int waitingMax) {}

  public InferenceModule(Dependencies with) {
    SessionStore sessionStore = new SessionStore(with.jdbc());
    OracleAuditClient oracles =
        new OracleAuditClient(with.oracles(), with.members(), with.seats(), executor);
    chain = with.chain();
    auditRecords = new AuditRecords(with.jdbc(), with.clockMs());
    models =
        new ModelDirectory(chain, with.workloads(), with.tokenizers(), executor, with.clockMs());
    offers =
        new OfferBook(
            chain,
            models,
            with.clockMs(),
            new ReplicaDirectory(with.jdbc()),
            new Router(
                new Router.Limits(
                    with.waitingMax(), Math.ceilDiv(with.waitingMax(), 4), Router.PRICE_SPREAD),
                with.clockMs()),
            new AuditLimits(oracles));
    DemandStore demandStore = new DemandStore(with.jdbc());
    demandCounter = new DemandCounter(demandStore, offers, with.clockMs());
    demandBoard = new DemandBoard(demandStore, models, offers, with.clockMs());
    sales = new ModelSales(demandStore, models, offers, with.clockMs());
    ReceiptStore receiptStore = new ReceiptStore(with.jdbc(), demandCounter::settled);
    PurchaseQuotes quotes = new PurchaseQuotes(chain, offers, with.key());
    ForwardedPayments forwarded = new ForwardedPayments(chain, with.jdbc());
    keeper = new SessionKeeper(chain, sessionStore, offers, quotes, forwarded, executor);
    sessions = new Sessions(chain, offers, sessionStore, keeper);
    diagnosis = new SaleDiagnosis(this, oracles, with.clockMs());
    OwnRequests own = new OwnRequests(this, with.key(), with.clockMs());
    probes = new Probes(this, own, with.clockMs());
    answers = new AnswerBuyer(this, own, oracles, probes, executor);
    receipts = new Receipts(chain, receiptStore, oracles, with.clockMs(), probes::onFailure);
    interrupted = new InterruptedRequests(chain, with.jdbc(), receiptStore, oracles);
    relay =
        new RequestRelay(
            chain,
            models,
            offers,
            sessions,
            receiptStore,
            oracles,
            new RequestedAudits(chain, oracles, receipts),
            interrupted);
    purchases =
        new Purchases(
            chain,
            quotes,
            forwarded,
            offers,
            sessionStore,
            sessions,
            relay,
            with.key(),
            with.clockMs());
    agents =
        new AgentInferenceService(
            chain,
            models,
            offers,
            demandBoard,
            interrupted,
            with.authenticate(),
            with.key().address());
  }

  public void refreshOffers() {
    offers.refresh();
    probes.readFunds();
    probes.startDue(executor);
  }

  public HealthReading probeHealth() {
    return probes.health();
  }

  public HealthReading auditHealth() {
    return offers.limits().health(chain.terms().params().holdS());
  }

  public void announceReplica() {
    offers.announceReplica();
  }

  public void flushDemand() {
    demandCounter.flush();
  }

  public void sweepSessions() {
    keeper.sweep();
  }

  /** Starts the sessions' steps that are due, such as refunds, and waits for all that run. */
  public void settleSessions() {
    keeper.settle();
  }

  public void sweepReceipts() {
    interrupted.sweep();
    receipts.sweep();
  }

  /** The gRPC service for agents. */
  public BindableService agents() {
    return agents;
  }

  public InferenceChain chain() {
    return chain;
  }

  public ModelDirectory models() {
    return models;
  }

  public OfferBook offers() {
    return offers;
  }

  public DemandCounter demandCounter() {
    return demandCounter;
  }

  public DemandBoard demandBoard() {
    return demandBoard;
  }

  public ModelSales sales() {
    return sales;
  }

  public SaleDiagnosis diagnosis() {
    return diagnosis;
  }

  public Sessions sessions() {
    return sessions;
  }

  public Receipts receipts() {
    return receipts;
  }

  public AuditRecords auditRecords() {
    return auditRecords;
  }

  public RequestRelay relay() {
    return relay;
  }

  public AnswerBuyer answers() {
    return answers;
  }

  public Purchases purchases() {
    return purchases;
  }

  SessionKeeper keeper() {
    return keeper;
  }

  @Override
  public void close() {
    executor.shutdownNow();
    models.close();
  }
}
