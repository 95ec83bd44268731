package network.assay.oracle.node.canary;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.wire.JobView;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.config.OracleConfig.Listen;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.replay.ModelId;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.oracle.verify.work.ModelRunner;

/** Tests whether oracles verify, by submitting two canary jobs: one honest and one fraudulent. */
public final class CanaryRun {
  /** The time allowed for each step of a job: upload, openings and verdict. */
  private static final long WINDOW_S = 600;

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Bytes32 DEVICE_CLASS = Keccak.hashUtf8("cpu");

  private final RpcEndpoints rpc;
  private final AssayContracts contracts;
  private final ModelRunner models;
  private final CanaryWallet canaryWallet;
  private final Map<Address, Listen> oracles;
  private final Consumer<String> progress;
  private final SecureRandom random = new SecureRandom();
  private final CanaryJob.Parties parties =
      new CanaryJob.Parties(KeyFiles.random(), KeyFiles.random());

  /**
   * Creates a run with fresh device and consumer keys.
   *
   * @param oracles the address at which each committee member accepts uploads
   * @param progress receives a line of text for each step
   */
  public CanaryRun(
      RpcEndpoints rpc,
      AssayContracts contracts,
      ModelRunner models,
      CanaryWallet canaryWallet,
      Map<Address, Listen> oracles,
      Consumer<String> progress) {
    this.rpc = rpc;
    this.contracts = contracts;
    this.models = models;
    this.canaryWallet = canaryWallet;
    this.oracles = oracles;
    this.progress = progress;
  }

  /**
   * Runs both jobs in random order.
   *
   * @param found receives each outcome at once, so that it is kept even if the next job fails
   */
  public void run(Consumer<Canary> found) {
    MarketParams params = contracts.market().params();
    long windowS = Math.clamp(WINDOW_S, params.windowMinS(), params.windowMaxS());
    Committee committee = contracts.committee().committee(contracts.committee().currentEpoch());
    Domains domains = Domains.of(contracts.deployment());
    try (EvidenceSubmitter courier =
        new EvidenceSubmitter(committee, domains.ofCommittee(), oracles)) {
      progress.accept("depositing the funds");
      canaryWallet.prepare(parties, DEVICE_CLASS, nowS() + windowS);
      for (ModelId weights : inAnyOrder()) {
        CanaryJob job =
            new CanaryJob(
                parties,
                new CanaryJob.Terms(
                    domains.ofMarket(),
                    DEVICE_CLASS,
                    canaryWallet.price(),
                    params.feeBps(),
                    nowS(),
                    windowS),
                models.model(weights.modelHash()).orElseThrow(),
                random);
        canaryWallet.open(job, parties.consumer());
        progress.accept("uploading the evidence of job " + JobIds.text(job.id()));
        courier.deliver(job);
        awaitReport(job.id(), windowS, () -> courier.openRemaining(job));
        found.accept(judged(job, committee, courier.views(job.id())));
      }
    }
  }

  private List<ModelId> inAnyOrder() {
    List<ModelId> weights = new ArrayList<>(List.of(CanaryJob.ORDERED, ModelRegistry.MINI_LM_INT8));
    Collections.shuffle(weights, random);
    return weights;
  }

  private long nowS() {
    return rpc.read("the head", node -> node.head()).timestampS();
  }

  private void awaitReport(long jobId, long timeoutS, Runnable meanwhile) {
    Instant until = Instant.now().plusSeconds(timeoutS);
    while (!isReported(contracts.market().job(jobId).state())) {
      if (Instant.now().isAfter(until)) {
        throw new OracleProblem(
            ("The committee did not report job %s within %s s. More than f of its oracles are"
                    + " offline or disagree.")
                .formatted(JobIds.text(jobId), timeoutS));
      }
      try {
        Thread.sleep(PAUSE);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new OracleProblem("interrupted", e);
      }
      meanwhile.run();
    }
  }

  private static boolean isReported(JobState state) {
    return state == JobState.REPORTED || state == JobState.DISPUTED || state == JobState.FINAL;
  }

  private Canary judged(CanaryJob job, Committee committee, Map<Address, JobView> views) {
    long decided = views.values().stream().filter(view -> view.getSeq() > 0).count();
    if (decided <= committee.f()) {
      throw new OracleProblem(
          ("Only %s oracles returned their records of job %s, but %s are needed to show that"
                  + " a member was silent.")
              .formatted(decided, JobIds.text(job.id()), committee.f() + 1));
    }
    CanaryJudge judge = new CanaryJudge(contracts, models);
    Set<Address> judgedIt =
        views.entrySet().stream()
            .filter(view -> view.getValue().getFindingsCount() > 0)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    return judge.judge(
        new Canary.Evidence(
            Hex.encode(job.bundle()),
            Hex.encode(job.result()),
            judge.observations(job.id(), committee, views.values())),
        judgedIt);
  }
}
