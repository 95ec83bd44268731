package network.assay.coordinator.client.cli.job.dispute;

import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.ResultComplaint;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.oracle.verify.receipt.ReportedJob;

/**
 * Appeals a result that differs from the device's commitment, and ensures that an appeal panel is
 * selected. The consumer's wallet sends the transactions and pays their gas.
 */
final class ChainComplaint {
  private static final String REFUSAL = "NOT_DISPUTED";
  private static final long MINING_BLOCKS = 20;

  private final long jobId;
  private final List<URI> rpcUrls;
  private final Deployment deployment;
  private final OwnTransaction wallet;
  private final Address self;

  ChainComplaint(long jobId, List<URI> rpcUrls, ClientOptions options) {
    this.jobId = jobId;
    this.rpcUrls = List.copyOf(rpcUrls);
    this.deployment = options.addressBook();
    this.self = options.wallet().address();
    this.wallet =
        new OwnTransaction(rpcUrls, deployment, options.wallet(), options.journal(), REFUSAL);
  }

  /**
   * The current state of a complaint.
   *
   * @param isFraud whether the job's current verdict is FRAUD; for a metered job, whether a panel
   *     changed the verdict to FRAUD
   */
  record Status(Case last, boolean isFraud) {}

  private Shown reportedJob(AssayContracts contracts) {
    return contracts
        .reported(jobId)
        .orElseThrow(() -> new ConsumerException(REFUSAL, "The job is not reported yet."));
  }

  private String id(String what) {
    return "complaint/" + JobIds.text(jobId) + "/" + what;
  }

  /**
   * Files the complaint, unless it is already filed, and waits for the ruling.
   *
   * @param receipt a receipt that was verified offline. It is compared with the chain, because a
   *     forged receipt would cost the consumer the bond.
   * @param bond receives the bond amount before any transaction is sent
   * @param notes receives a sentence about each new reason for waiting
   * @return the complaint's state. The case is still open if {@code limit} passed first; this
   *     method always waits for the panel's selection.
   */
  Status complain(
      Receipt receipt,
      Bytes32 secret,
      Consumer<BigInteger> bond,
      Consumer<String> notes,
      Duration limit) {
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(rpcUrls, deployment.chainId()))) {
      AssayContracts contracts = new AssayContracts(rpc, deployment);
      BlockPace pace = rpc.read("the block interval", RpcNode::pace);
      Shown job = reportedJob(contracts);
      long nowS = nowS(rpc);
      if (!isFiled(contracts, job, secret, nowS)) {
        requireWindowOpen(job, nowS);
        // Wait for as long as the challenge can be mined. If it were mined after a timeout, this
        // command would have exited without triggering the panel's selection.
        long timeoutS =
            job.outcome().challengeUntil()
                - nowS
                + pace.marginS(MINING_BLOCKS, OwnTransaction.TIMEOUT_MIN_S);
        challenge(contracts, receipt, secret, bond, timeoutS);
      }
      Case last = new CaseFollower(new OnChain(rpc, contracts, pace), notes).follow(limit);
      if (!last.isOpen()) {
        contracts
            .panel()
            .unsettledBond(jobId, last, Set.of(self))
            .ifPresent(number -> {
              String _ =
                  wallet.send(
                      chain -> chain.panel().settleBond(id("bond/" + number), jobId, number));
            });
      }
      return new Status(last, isFraud(contracts));
    }
  }

  /**
   * Whether no challenge needs to be sent. If the case is open, that is so only if it already
   * includes this complaint. If the case is closed, that is so if this consumer was its challenger
   * or the challenge window has ended.
   */
  private boolean isFiled(AssayContracts contracts, Shown job, Bytes32 secret, long nowS) {
    Case last = contracts.panel().caseOf(jobId);
    if (last.isOpen()) {
      Optional<ResultComplaint> ours = Optional.of(new ResultComplaint(secret));
      return contracts.panel().challenges(jobId).stream()
          .anyMatch(each -> each.complaint().equals(ours));
    }
    return last.number() > 0
        && (last.challenger().equals(self) || nowS > job.outcome().challengeUntil());
  }

  private static long nowS(RpcEndpoints rpc) {
    return rpc.read("chain time", RpcNode::head).timestampS();
  }

  /**
   * Whether the job's verdict is FRAUD. The metered market does not expose this, so for a metered
   * job this method checks whether a panel changed the verdict to FRAUD.
   */
  private boolean isFraud(AssayContracts contracts) {
    return JobIds.isMetered(jobId)
        ? contracts.panel().overturned(jobId).filter(VerdictCode.FRAUD::equals).isPresent()
        : contracts.market().job(jobId).fraud();
  }

  private static void requireWindowOpen(Shown job, long nowS) {
    long until = job.outcome().challengeUntil();
    if (nowS > until) {
      throw new ConsumerException(
          "TOO_LATE",
          "The challenge window closed at %s, and the chain's time is now %s. Nothing was sent."
              .formatted(Instant.ofEpochSecond(until), Instant.ofEpochSecond(nowS)));
    }
  }

  private void challenge(
      AssayContracts contracts,
      Receipt receipt,
      Bytes32 secret,
      Consumer<BigInteger> onBond,
      long timeoutS) {
    Shown job = reportedJob(contracts);
    if (job.outcome().paid().signum() == 0) {
      throw new ConsumerException(
          REFUSAL,
          JobIds.isMetered(jobId)
              ? "The last verdict pays nothing more, and earlier payments cannot be disputed."
              : "The verdict pays nothing, so you are already refunded.");
    }
    Bytes32 committee = contracts.committee().epochDigest(contracts.epochOf(jobId));
    new ReportedJob(jobId, committee, job.card(), job.outcome())
        .refusal(receipt)
        .ifPresent(why -> {
          throw new ConsumerException(
              "BAD_RECEIPT", "The coordinator's receipt does not match the chain: " + why);
        });
    BigInteger bond = contracts.panel().bond(jobId, job.price());
    onBond.accept(bond);
    wallet.deposit(contracts, jobId, bond);
    // The id is the same in every run, so the journal never posts a second bond.
    String _ =
        wallet.send(
            chain ->
                chain
                    .panel()
                    .challenge(
                        id("challenge"), reportedJob(chain), new ResultComplaint(secret).note()),
            timeoutS);
  }

  /** Accesses the job's case through the consumer's RPC endpoints and wallet. */
  private final class OnChain implements CaseFollower.Court {
    private final RpcEndpoints rpc;
    private final AssayContracts contracts;
    private final Duration blockInterval;

    OnChain(RpcEndpoints rpc, AssayContracts contracts, BlockPace pace) {
      this.rpc = rpc;
      this.contracts = contracts;
      this.blockInterval = Duration.ofSeconds(pace.marginS(1, 1));
    }

    @Override
    public Case lastCase() {
      return contracts.panel().caseOf(jobId);
    }

    @Override
    public boolean isOverdue(Case openCase) {
      return nowS(rpc) > contracts.panel().deadlineS(openCase);
    }

    @Override
    public void draw() {
      contracts
          .panel()
          .drawPanel(idAtHead("draw"), reportedJob(contracts))
          .ifPresent(intent -> {
            String _ = wallet.send(_ -> intent);
          });
    }

    @Override
    public void close() {
      String _ =
          wallet.send(chain -> chain.panel().closeCase(idAtHead("close"), reportedJob(chain)));
    }

    /**
     * Returns a transaction id that is unique per block, because a case can need the same contract
     * call more than once.
     */
    private String idAtHead(String what) {
      return id(what + "/" + rpc.read("the head", RpcNode::headNumber));
    }

    @Override
    public Duration pause() {
      try {
        Thread.sleep(blockInterval);
        return blockInterval;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ConsumerException(
            "INTERRUPTED",
            "Interrupted. The complaint is still open; run the command again to follow it.",
            e);
      }
    }
  }
}
