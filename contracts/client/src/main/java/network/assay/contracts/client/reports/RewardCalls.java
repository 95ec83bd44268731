package network.assay.contracts.client.reports;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.NetworkReportsAbi;
import network.assay.contracts.bindings.abi.SponsorPoolAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.rewards.RewardLedger;
import network.assay.contracts.protocol.rewards.Sponsorship;

/** Weekly reward roots, their ledgers, and sponsorships. Amounts are token base units. */
public final class RewardCalls {
  public static final int PROVIDERS_MAX = 64;
  public static final int WEEKS_MAX = 520;
  public static final BigInteger SPONSORSHIP_MIN = BigInteger.valueOf(1_000_000);

  private final AssayContracts contracts;
  private final ContractReader reader;
  private final Address reports;
  private final Address pool;
  private final Distributor fees;
  private final Distributor sponsors;

  private RewardCalls(AssayContracts contracts, Address reports) {
    this.contracts = contracts;
    this.reader = new ContractReader(contracts.rpc());
    this.reports = reports;
    this.pool = contracts.deployment().place("SponsorPool");
    this.fees = new Distributor(contracts, Distributor.Source.FEES);
    this.sponsors = new Distributor(contracts, Distributor.Source.SPONSORS);
  }

  /** Empty for a deployment without telemetry. Sends no request. */
  public static Optional<RewardCalls> of(AssayContracts contracts) {
    return contracts
        .deployment()
        .find(ReportCalls.CONTRACT)
        .map(at -> new RewardCalls(contracts, at));
  }

  /** Week w lasts from w × weekS to (w + 1) × weekS, in Unix seconds. */
  public long weekS() {
    return Long.parseLong(contracts.deployment().argument("FeeRouter", "epochS"));
  }

  public List<Distributor> distributors() {
    return List.of(fees, sponsors);
  }

  /** Gives the sender's vault credit for fee rewards, permanently. */
  public TxIntent fund(String id, BigInteger amount) {
    return fees.fund(id, amount);
  }

  /** Reads the ledger that was published with a root. */
  public RewardLedger ledger(RewardRoot root) {
    return ledger(root, _ -> Optional.empty());
  }

  /** The same, but takes a page from {@code copies} if it has the right hash. */
  public RewardLedger ledger(RewardRoot root, Function<Bytes32, Optional<byte[]>> copies) {
    Bytes bytes = Bytes.start();
    for (Bytes32 hash : root.pages()) {
      Optional<byte[]> copy = copies.apply(hash).filter(page -> Keccak.hash(page).equals(hash));
      bytes.raw(copy.orElseGet(() -> page(hash)));
    }
    return RewardLedger.decode(bytes.toArray());
  }

  /** The contract stores a page's time, because block.number is another chain's on some rollups. */
  private byte[] page(Bytes32 hash) {
    RpcEndpoints rpc = contracts.rpc();
    long postedS = reader.read(reports, NetworkReportsAbi.pagePostedAt(hash));
    var event = NetworkReportsAbi.PagePosted.TYPE;
    LogFilter filter = LogFilter.of(List.of(reports)).events(event).about(hash.hex());
    long from = BlockSearch.lastUpTo(rpc, postedS - 1) + 1;
    return rpc.logs().oldest(filter, from, rpc.heads().poll().number(), _ -> true).stream()
        .flatMap(log -> log.decode(event).stream())
        .map(NetworkReportsAbi.PagePosted::page)
        .filter(page -> Keccak.hash(page).equals(hash))
        .findFirst()
        .orElseThrow(() ->
            new ProtocolException(
                "INPUT_UNAVAILABLE",
                "the log of reward page " + hash,
                "none; use an RPC endpoint that keeps old logs"));
  }

  public boolean isPosted(byte[] page) {
    return reader.read(reports, NetworkReportsAbi.pagePostedAt(Keccak.hash(page))) != 0;
  }

  public TxIntent postPage(String id, byte[] page) {
    return TxIntent.call(id, reports, NetworkReportsAbi.postPage(page).data());
  }

  /** Publishes a root whose pages are posted. Anyone may send it. */
  public TxIntent publish(String id, RewardRoot root, long epoch, QuorumSignatures signatures) {
    var struct =
        new Structs.NetworkReportsRewardRoot(
            root.distributor(),
            root.week(),
            root.previousWeek(),
            root.root(),
            root.total(),
            root.pages());
    String data =
        NetworkReportsAbi.publishRoot(struct, ReportCalls.quorum(epoch, signatures)).data();
    return TxIntent.call(id, reports, data);
  }

  /** All sponsorships, oldest first. */
  public List<Sponsorship> sponsorships() {
    return sponsorshipsFrom(0);
  }

  /** The sponsorships from this id on, oldest first. */
  public List<Sponsorship> sponsorshipsFrom(long firstId) {
    return LongStream.range(firstId, reader.read(pool, SponsorPoolAbi.count()))
        .mapToObj(this::sponsorship)
        .toList();
  }

  private Sponsorship sponsorship(long id) {
    var stored = reader.read(pool, SponsorPoolAbi.sponsorshipAt(id));
    return new Sponsorship(
        id,
        stored.sponsor(),
        stored.className(),
        stored.budget(),
        stored.firstWeek(),
        stored.weekCount(),
        Bounds.atMost(PROVIDERS_MAX, stored.providers()));
  }

  /**
   * Sponsors a class from the current week on, with the sender's vault credit.
   *
   * @param providers who may earn from it; empty for every provider
   */
  public TxIntent sponsor(
      String id, String className, BigInteger amount, int weeks, List<Address> providers) {
    return TxIntent.call(
        id, pool, SponsorPoolAbi.sponsor(className, amount, 0, weeks, providers).data());
  }
}
