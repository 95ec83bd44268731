package network.assay.coordinator.client.cli.job.dispute;

import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DisputeCalls.Demand;
import network.assay.contracts.client.assay.DisputeCalls.Entry;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.EntryOpening;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.cli.options.ClientOptions;

/**
 * Disputes one entry of a matrix product on chain, using the device's signed commitment from the
 * receipt. The consumer's wallet sends the transactions and pays their gas.
 */
final class ChainChallenge {
  private static final String REFUSAL = "NOT_DISPUTED";
  private static final long POLL_INTERVAL_MS = 1_000;

  private final List<URI> rpcUrls;
  private final Deployment deployment;
  private final OwnTransaction wallet;
  private final Address self;
  private final WorkCommit commit;
  private final Signature device;

  /**
   * @param receipt an already verified receipt of a matrix job
   */
  ChainChallenge(Receipt receipt, List<URI> rpcUrls, ClientOptions options) {
    Receipt.Signed signed = receipt.authenticated().workCommit();
    this.commit = WorkCommit.fromWords(WorkCommit.TYPE.wordsFromText(signed.message()));
    this.device = Signature.fromHex(signed.signature());
    this.rpcUrls = List.copyOf(rpcUrls);
    this.deployment = options.addressBook();
    this.self = options.wallet().address();
    this.wallet =
        new OwnTransaction(rpcUrls, deployment, options.wallet(), options.journal(), REFUSAL);
  }

  private Shown reportedJob(AssayContracts contracts) {
    return Shown.of(commit.jobId(), contracts.market().shown(commit.jobId()))
        .orElseThrow(() -> new ConsumerException(REFUSAL, "The job is not reported yet."));
  }

  private String id(String what, Entry entry) {
    return "%s/%s/%d/%d/%d"
        .formatted(what, JobIds.text(commit.jobId()), entry.round(), entry.i(), entry.j());
  }

  /**
   * Proves an entry wrong when the whole product is available locally. This needs neither a bond
   * nor a response from the provider.
   *
   * @return the transaction's hash
   */
  String prove(MatrixInput input, MatrixResult product, MatrixResult.Wrong wrong) {
    EntryOpening opening =
        EntryOpening.of(
            input,
            product.roots(),
            0,
            MatrixResult.tree(product.product()),
            wrong.i(),
            wrong.j(),
            product.product()[wrong.i()]);
    Entry entry = new Entry(0, wrong.i(), wrong.j());
    return wallet.send(contracts ->
        contracts
            .disputes()
            .prove(id("prove", entry), reportedJob(contracts), commit, device, entry, opening));
  }

  /**
   * Demands that the provider reveal a matrix entry on chain, unless that entry already has a
   * demand, and waits. If the provider misses the deadline, this method closes the demand and the
   * consumer pays the gas.
   *
   * @return the demand, which is still open if {@code limit} passed before it closed
   */
  Demand demand(Entry entry, Duration limit) {
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(rpcUrls, deployment.chainId()))) {
      AssayContracts contracts = new AssayContracts(rpc, deployment);
      int number =
          findDemand(contracts, entry)
              .map(Demand::number)
              .orElseGet(() -> {
                wallet.deposit(
                    contracts,
                    commit.jobId(),
                    contracts
                        .disputes()
                        .bond(commit.jobId(), reportedJob(contracts).card().amount()));
                return sendDemand(contracts, entry);
              });
      long end = System.nanoTime() + limit.toNanos();
      while (true) {
        Demand current = contracts.disputes().demands(commit.jobId()).get(number);
        if (!current.isOpen() || System.nanoTime() > end) {
          return current;
        }
        if (rpc.read("chain time", RpcNode::head).timestampS() > current.answerUntil()) {
          closeSilent(contracts, entry, number);
        }
        pause();
      }
    }
  }

  /** Oracles close overdue demands too. If one is faster, the outcome is the same. */
  private void closeSilent(AssayContracts contracts, Entry entry, int number) {
    String id = id("silent", entry) + "/" + number;
    try {
      String _ = wallet.send(chain -> chain.disputes().closeSilent(id, reportedJob(chain), number));
    } catch (ConsumerException e) {
      if (contracts.disputes().demands(commit.jobId()).get(number).isOpen()) {
        throw e;
      }
    }
  }

  /** A closed demand counts too, or asking again for its outcome would cost a second bond. */
  private Optional<Demand> findDemand(AssayContracts contracts, Entry entry) {
    return contracts.disputes().demands(commit.jobId()).stream()
        .filter(one -> one.round() == entry.round() && one.i() == entry.i() && one.j() == entry.j())
        .max(Comparator.comparingInt(Demand::number));
  }

  private int sendDemand(AssayContracts contracts, Entry entry) {
    int number = contracts.disputes().demands(commit.jobId()).size();
    String _ =
        wallet.send(chain ->
            chain
                .disputes()
                .demand(
                    id("demand", entry) + "/" + number, reportedJob(chain), commit, device, entry));
    return contracts.disputes().demands(commit.jobId()).stream()
        .filter(one -> one.number() >= number && one.challenger().equals(self))
        .findFirst()
        .orElseThrow()
        .number();
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_INTERVAL_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConsumerException(
          "INTERRUPTED",
          "Interrupted. The demand is still open; run the command again to follow it.",
          e);
    }
  }
}
