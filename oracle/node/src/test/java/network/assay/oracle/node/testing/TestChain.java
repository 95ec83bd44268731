package network.assay.oracle.node.testing;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.ChainListener;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.report.QuorumReport;
import network.assay.oracle.verify.ChainJob;
import network.assay.oracle.verify.replica.SeatOnChain;
import org.jspecify.annotations.Nullable;

/**
 * A chain in memory, shared by a committee: checks a report's quorum as Settlement does, and
 * settles each job once.
 */
public final class TestChain implements AutoCloseable {
  private static final long BLOCK_MS = 100;

  /** For which a committee reports after its rotation. */
  public static final long OVERLAP_S = 10_000;

  private final Domains domains =
      new Domains(31_337, address("market"), address("settlement"), address("committee"));
  private final Map<Long, Committee> committees = new ConcurrentHashMap<>();
  private final Map<Long, Long> seatedAtS = new ConcurrentHashMap<>();
  private final Map<Long, JobOnChain> jobs = new ConcurrentHashMap<>();
  private final Map<Address, Bytes32> classes = new ConcurrentHashMap<>();
  private final Map<Address, Address> owners = new ConcurrentHashMap<>();
  private final Map<Long, PackedVerdict> settled = new ConcurrentHashMap<>();
  private final List<QuorumReport> reports = new CopyOnWriteArrayList<>();
  private final List<ChainListener> listeners = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon(true).name("test-chain").factory());
  private volatile Chain.Head head = new Chain.Head(1, 1_000_000);
  private volatile long blockS = 1;

  /** What the nodes asked of the idle pace. */
  public final AtomicInteger wakes = new AtomicInteger();

  public final Set<Long> looksAtS = ConcurrentHashMap.newKeySet();

  private volatile long liabilityWindowS;
  private volatile long epoch;
  private volatile Set<Address> removedKeys = Set.of();

  private static Address address(String name) {
    return Address.of(Keccak.hashUtf8(name).toArray(), 12);
  }

  public TestChain() {
    var _ = clock.scheduleAtFixedRate(this::mine, BLOCK_MS, BLOCK_MS, TimeUnit.MILLISECONDS);
  }

  private void mine() {
    pass(blockS);
  }

  /** Sets how far each new block moves the chain's time. At 0, only {@link #pass} moves it. */
  public void secondsPerBlock(long seconds) {
    blockS = seconds;
  }

  /** Makes a block so many seconds after the last one. */
  public synchronized void pass(long seconds) {
    long block = head.block() + 1;
    head = new Chain.Head(block, head.timestampS() + seconds, hashOf(block));
    listeners.forEach(listener -> listener.onHead(head));
  }

  public Domains domains() {
    return domains;
  }

  public synchronized void rotate(Committee committee) {
    committees.put(committee.epoch(), committee);
    seatedAtS.put(committee.epoch(), head.timestampS());
    epoch = committee.epoch();
    listeners.forEach(listener -> listener.onEpoch(committee.epoch()));
  }

  /** As OracleCommittee's removeKey. */
  public synchronized void remove(Address key) {
    Set<Address> now = new HashSet<>(removedKeys);
    now.add(key);
    removedKeys = Set.copyOf(now);
  }

  /** Says who owns a device. */
  public void own(Address device, Address provider) {
    owners.put(device, provider);
  }

  /** The same in every run: tests know whom it draws. */
  public static Bytes32 hashOf(long block) {
    return Keccak.hashUtf8("block " + block);
  }

  /** Registers a device. */
  public void register(Address device, Bytes32 deviceClass) {
    classes.put(device, deviceClass);
  }

  public void put(JobOnChain job) {
    long liableUntilS = job.deadlineS() + liabilityWindowS;
    jobs.put(job.job().jobId(), new JobOnChain(job.job(), job.deadlineS(), liableUntilS));
  }

  /** Gives the market a liability window. Call it before any oracle starts. */
  public void liableFor(long seconds) {
    liabilityWindowS = seconds;
  }

  /** What the chain settled of a job. */
  public Optional<PackedVerdict> settled(long jobId) {
    return Optional.ofNullable(settled.get(jobId));
  }

  /** Every report that was accepted, in order. */
  public List<QuorumReport> reports() {
    return List.copyOf(reports);
  }

  /** Ends a job as its deadline's default does. */
  public synchronized void refund(long jobId) {
    state(jobId, JobState.REFUNDED);
    listeners.forEach(listener -> listener.onJobMoved(jobId, "JOB_EXPIRED"));
  }

  private void state(long jobId, JobState state) {
    jobs.computeIfPresent(
        jobId,
        (id, was) -> {
          ChainJob j = was.job();
          return new JobOnChain(
              new ChainJob(
                  id,
                  state,
                  j.orderHash(),
                  j.offerHash(),
                  j.device(),
                  j.price(),
                  j.epoch(),
                  j.acceptedAt()),
              was.deadlineS(),
              state == JobState.REFUNDED && liabilityWindowS > 0
                  ? head.timestampS() + liabilityWindowS
                  : 0);
        });
  }

  private synchronized void settle(QuorumReport report) {
    Committee committee = committees.get(report.report().epoch());
    report.signatures().verify(committee, report.report().digest(domains.ofSettlement()));
    for (Address key : removedKeys) {
      int member = committee.indexOf(key);
      if (member >= 0 && (report.signatures().bitmask() >>> member & 1) == 1) {
        throw new ChainException("RemovedKey(" + key + ")");
      }
    }
    if (!report.outcome().report().equals(report.report())) {
      throw new AssertionError("a report that does not follow from its outcome");
    }
    if (isReported(report.report().epoch(), report.seq())) {
      return; // the contract takes each height once
    }
    if (head.timestampS() > answersUntilS(report.report().epoch())) {
      throw new ChainException("EpochRetired(" + report.report().epoch() + ")");
    }
    reports.add(report);
    for (Outcome.Entry entry : report.outcome().entries()) {
      long jobId = entry.verdict().jobId();
      if (jobs.get(jobId).job().epoch() != report.report().epoch()) {
        throw new AssertionError("a committee reports another one's job " + jobId);
      }
      PackedVerdict before = settled.putIfAbsent(jobId, entry.verdict());
      if (before != null && !before.equals(entry.verdict())) {
        throw new AssertionError("two verdicts for one job: " + before + " and " + entry.verdict());
      }
      state(jobId, JobState.REPORTED);
      listeners.forEach(listener -> listener.onJobMoved(jobId, "JOB_REPORTED"));
    }
    listeners.forEach(listener -> listener.onReportAccepted(report.report().epoch(), report.seq()));
  }

  private long answersUntilS(long of) {
    Long next = seatedAtS.get(of + 1);
    return next == null ? Long.MAX_VALUE : next + OVERLAP_S;
  }

  private boolean isReported(long of, long seq) {
    return reports.stream().anyMatch(r -> r.report().epoch() == of && r.seq() == seq);
  }

  /** This chain as one node sees it. */
  public Chain view() {
    return new View();
  }

  private final class View implements Chain {
    private @Nullable ChainListener listener;

    @Override
    public void wake() {
      wakes.incrementAndGet();
    }

    @Override
    public void pollAt(long timeS) {
      looksAtS.add(timeS);
    }

    @Override
    public Domains domains() {
      return domains;
    }

    @Override
    public long liabilityWindowS() {
      return liabilityWindowS;
    }

    @Override
    public Head head() {
      return head;
    }

    @Override
    public Optional<JobOnChain> job(long jobId) {
      return Optional.ofNullable(jobs.get(jobId));
    }

    /** Whatever was put here was funded in block 1. */
    @Override
    public SeatOnChain seat(long jobId) {
      JobOnChain job = jobs.get(jobId);
      return job == null
          ? new SeatOnChain(jobId, JobState.NONE, 0, Address.ZERO, Bytes32.ZERO, 0, 0)
          : new SeatOnChain(
              jobId,
              job.job().state(),
              1,
              owners.getOrDefault(job.job().device(), Address.ZERO),
              job.job().offerHash(),
              job.job().acceptedAt(),
              job.deadlineS());
    }

    @Override
    public Optional<Bytes32> blockHash(long block) {
      return block > head.block() ? Optional.empty() : Optional.of(hashOf(block));
    }

    @Override
    public Committee committee(long of) {
      Committee committee = committees.get(of);
      if (committee == null) {
        throw new ChainException("no epoch " + of);
      }
      return committee;
    }

    @Override
    public long currentEpoch() {
      if (epoch == 0) {
        throw new ChainException("no committee yet");
      }
      return epoch;
    }

    @Override
    public long answersUntilS(long of) {
      return TestChain.this.answersUntilS(of);
    }

    @Override
    public Set<Address> removedKeys() {
      return removedKeys;
    }

    @Override
    public Optional<Bytes32> deviceClass(Address device) {
      return Optional.ofNullable(classes.get(device));
    }

    @Override
    public boolean reported(long of, long seq) {
      return isReported(of, seq);
    }

    @Override
    public boolean reportStands(Connection tx, long of, long seq) {
      return isReported(of, seq);
    }

    @Override
    public void transmit(QuorumReport report) {
      settle(report);
    }

    @Override
    public HealthReading health() {
      return HealthReading.up("in memory");
    }

    @Override
    public void start(ChainListener to) {
      listener = to;
      synchronized (TestChain.this) {
        new ArrayList<>(reports).forEach(r -> to.onReportAccepted(r.report().epoch(), r.seq()));
        listeners.add(to);
        to.onHead(head);
      }
    }

    @Override
    public void close() {
      listeners.remove(listener);
    }
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
