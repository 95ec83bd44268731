package network.assay.oracle.node.telemetry;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.contracts.service.stats.JobLedger;
import network.assay.contracts.service.stats.RegisteredDevice;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.read.ReadProblem;
import org.jspecify.annotations.Nullable;

/** Answers intake's questions from caches. It reads the chain only when a request needs it. */
final class DeployedChain implements TelemetryChain {
  private static final int BLOCKS_MAX = 4_096;

  /** A device that signs the oracles' beacon needs none. */
  private static final int LOOKUPS_PER_SLOT = 2;

  private record FirstBlock(long slot, BlockHeader header) {}

  private final Chain chain;
  private final RpcEndpoints rpc;
  private final ReportCalls reports;
  private final Schedule schedule;
  private final Admissions admissions;
  private final RateLimiter<Address> lookups;
  private final LruCache<Bytes32, Long> blockTimesS = new LruCache<>(BLOCKS_MAX);
  private final LruCache<Long, List<DeviceClass>> classes = new LruCache<>(4);
  private volatile @Nullable FirstBlock firstBlock;

  DeployedChain(Chain chain, AssayContracts contracts, ReportCalls reports, JobLedger ledger) {
    this.chain = chain;
    this.rpc = contracts.rpc();
    this.reports = reports;
    this.schedule = reports.schedule();
    this.admissions =
        new Admissions(
            schedule,
            block -> ledger.devices(Math.min(block, commonHead())),
            provider -> bonded(contracts, provider));
    chain.pollEvery(schedule.slotS());
    long slotMs = schedule.slotS() * 1_000;
    this.lookups = new RateLimiter<>(slotMs / LOOKUPS_PER_SLOT, 2 * slotMs);
  }

  /**
   * The ledger reads only blocks that both endpoints have, and one of them may always be behind.
   */
  private long commonHead() {
    return rpc.compareRead("the head", RpcEndpoints.Question::blockNumber);
  }

  private static BigInteger bonded(AssayContracts contracts, Address provider) {
    MoneyCalls.Stake stake = contracts.money().stake(provider);
    return stake.staked().subtract(stake.unbonding());
  }

  @Override
  public Schedule schedule() {
    return schedule;
  }

  @Override
  public Eip712Domain domain() {
    return reports.domain();
  }

  @Override
  public long nowS() {
    return chain.head().timestampS();
  }

  @Override
  public Beacon beacon() {
    Chain.Head head = chain.head();
    long slot = schedule.slotAt(head.timestampS());
    FirstBlock known = firstBlock;
    BlockHeader block = known != null && known.slot() == slot ? known.header() : find(head, slot);
    return new Beacon(
        block.number(),
        Bytes32.fromHex(block.hash()),
        head.timestampS(),
        slot,
        schedule.slotS(),
        schedule.hourS());
  }

  private synchronized BlockHeader find(Chain.Head head, long slot) {
    FirstBlock known = firstBlock;
    if (known != null && known.slot() == slot) {
      return known.header();
    }
    BlockHeader top = rpc.header(head.block());
    long fromS = Math.min(top.timestampS(), schedule.slotStartS(slot));
    BlockHeader first = BlockSearch.firstFrom(top, rpc::header, fromS);
    blockTimesS.put(Bytes32.fromHex(first.hash()), first.timestampS());
    firstBlock = new FirstBlock(slot, first);
    return first;
  }

  @Override
  public OptionalLong blockTimeS(Bytes32 hash, Address device) {
    Long known = blockTimesS.get(hash);
    if (known != null) {
      return OptionalLong.of(known);
    }
    if (lookups.retryAfterS(device, nowS() * 1_000) > 0) {
      throw new ReadProblem(
          429,
          "TOO_MANY_REQUESTS",
          "Device " + device + " sent too many unknown beacons. Sign the one that oracles supply.");
    }
    Optional<BlockHeader> block = rpc.read("block " + hash, node -> node.header(hash.hex()));
    block.ifPresent(found -> blockTimesS.put(hash, found.timestampS()));
    return block.stream().mapToLong(BlockHeader::timestampS).findFirst();
  }

  @Override
  public Optional<DeviceClass> deviceClass(long hour, Bytes32 fileHash) {
    return classes(hour).stream().filter(each -> each.fileHash().equals(fileHash)).findFirst();
  }

  /** A class starts in a later hour than its publication, so a running hour's classes are fixed. */
  List<DeviceClass> classes(long hour) {
    return classes.get(hour, () -> reports.classes(hour));
  }

  @Override
  public void requireAdmitted(Address device, DeviceClass deviceClass, long hour) {
    admissions.require(device, deviceClass, classes(hour), chain.head());
  }

  RegisteredDevice registered(Address device, long hour) {
    return admissions.registered(device, classes(hour), chain.head());
  }
}
