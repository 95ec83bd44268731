package network.assay.contracts.client.reports;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.FeeRouterAbi;
import network.assay.contracts.bindings.abi.NetworkReportsAbi;
import network.assay.contracts.bindings.abi.RewardDistributorAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.LogReader;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.rewards.RewardLedger;
import network.assay.contracts.protocol.rewards.RewardTree;

/** One of the two reward distributors, and the roots that NetworkReports has sent to it. */
public final class Distributor {
  /** How many epochs a distributor advances with one root. */
  public static final int EPOCHS_MAX = 64;

  private static final int PAGES_MAX = 1_000;

  private final Source source;
  private final AssayContracts contracts;
  private final ContractReader reader;
  private final Address address;
  private final Address reports;
  private final NavigableMap<Long, BigInteger> fundedByBlock = new TreeMap<>();

  /** What a distributor's rewards come from. */
  public enum Source {
    FEES("RewardDistributor", "FeeRouter"),
    SPONSORS("SponsorDistributor", "SponsorPool");

    private final String contract;
    private final String feeCounter;

    Source(String contract, String feeCounter) {
      this.contract = contract;
      this.feeCounter = feeCounter;
    }
  }

  /** A root on chain, which can be vetoed until the chain time {@code claimableFromS}. */
  public record Published(RewardRoot root, long claimableFromS) {}

  /** The week of the latest root, and of the latest that was not vetoed; 0 for none. */
  public record Weeks(long latest, long standing) {}

  Distributor(AssayContracts contracts, Source source) {
    this.source = source;
    this.contracts = contracts;
    this.reader = new ContractReader(contracts.rpc());
    this.address = contracts.deployment().place(source.contract);
    this.reports = contracts.deployment().place(ReportCalls.CONTRACT);
  }

  public Source source() {
    return source;
  }

  public Address address() {
    return address;
  }

  /** Whether the oracle committee publishes its roots. Governance can name another publisher. */
  public boolean isPublishedByCommittee() {
    return reader.read(address, RewardDistributorAbi.publisher()).equals(reports);
  }

  public Weeks weeks() {
    var weeks = reader.read(reports, NetworkReportsAbi.weeksOf(address));
    return new Weeks(weeks.latest(), weeks.standing());
  }

  /** The root of a week, even if it was vetoed. */
  public Optional<Published> published(long week) {
    if (week == 0) {
      return Optional.empty();
    }
    var sent = reader.read(reports, NetworkReportsAbi.rootAt(address, week));
    var root = sent.root();
    List<Bytes32> pages = Bounds.atMost(PAGES_MAX, root.pages());
    return Optional.of(
            new RewardRoot(address, week, root.previousWeek(), root.root(), root.total(), pages))
        .filter(_ -> root.week() == week)
        .map(found -> new Published(found, sent.claimableFrom()));
  }

  /** The root that claims are proved against now; zero for none. */
  public Bytes32 claimableRoot() {
    return reader.read(address, RewardDistributorAbi.currentRoot()).root();
  }

  public int emissionBps() {
    return reader.read(address, RewardDistributorAbi.emissionBps());
  }

  /** The last epoch whose fees a root has counted. */
  public long lastEpoch() {
    return reader.read(address, RewardDistributorAbi.lastEpoch());
  }

  /** The fees of the epochs from {@code first} to {@code last}. */
  public BigInteger fees(long first, long last) {
    Address counter = contracts.deployment().place(source.feeCounter);
    return LongStream.rangeClosed(first, last)
        .mapToObj(epoch -> reader.read(counter, FeeRouterAbi.feesOf(epoch)))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Everything that was paid into it up to a final block. Needs no archive node. */
  public BigInteger fundedAt(long block) {
    return fundedAt(block, contracts.rpc().logs());
  }

  /** The same with a reader that may keep its position. */
  public synchronized BigInteger fundedAt(long block, LogReader logs) {
    Deployment at = contracts.deployment();
    Map.Entry<Long, BigInteger> known =
        Objects.requireNonNullElse(
            fundedByBlock.floorEntry(block), Map.entry(at.deployBlock(), BigInteger.ZERO));
    if (block <= known.getKey()) {
      return known.getValue();
    }
    var event = RewardDistributorAbi.RewardsFunded.TYPE;
    LogFilter filter = LogFilter.of(List.of(address)).events(event);
    BigInteger funded =
        logs.between(filter, known.getKey() + 1, block).stream()
            .flatMap(log -> log.decode(event).stream())
            .map(RewardDistributorAbi.RewardsFunded::amount)
            .reduce(known.getValue(), BigInteger::add);
    fundedByBlock.put(block, funded);
    return funded;
  }

  public BigInteger claimed(Address account) {
    return reader.read(address, RewardDistributorAbi.claimedOf(account));
  }

  /** Gives the sender's vault credit for rewards, permanently. */
  public TxIntent fund(String id, BigInteger amount) {
    return TxIntent.call(id, address, RewardDistributorAbi.fund(amount).data());
  }

  /** Turns an account's unclaimed rewards into its vault credit. Anyone may send it. */
  public TxIntent claim(String id, Address account, RewardLedger ledger) {
    RewardLedger.Account leaf = ledger.account(account);
    List<Bytes32> proof = new RewardTree(ledger).proof(account);
    return TxIntent.call(
        id, address, RewardDistributorAbi.claim(account, leaf.amount(), leaf.fees(), proof).data());
  }
}
