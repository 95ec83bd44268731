package network.assay.testchain.bench.telemetry.recompute;

import static network.assay.testchain.bench.telemetry.recompute.ScriptedChain.COMMITTEE;
import static network.assay.testchain.bench.telemetry.recompute.ScriptedChain.ID;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.telemetry.recompute.ScriptedChain.Rig;

/** Sells jobs of every grade on chain, and keeps its own books of what the figures must be. */
final class Sales {
  private static final long WINDOW_S = 3_000;
  private static final int EVERY_GRADE = 0b111110;
  private static final Bytes32 ANY = Keccak.hashUtf8("any");

  private static final List<VerdictCode> VERDICTS =
      List.of(
          VerdictCode.OK,
          VerdictCode.OK,
          VerdictCode.OK,
          VerdictCode.PARTIAL,
          VerdictCode.FAILED,
          VerdictCode.FRAUD);

  /** A job that waits for its verdict. */
  record Running(long jobId, JobCard card, Grade grade, long openedS) {}

  private final ScriptedChain chain;
  private final Eip712Domain market;
  private final SplittableRandom random;
  private final Map<String, Long> expected = new TreeMap<>();
  private long salt;
  private long seq = 1;

  Sales(ScriptedChain chain, SplittableRandom random) {
    this.chain = chain;
    this.market = chain.contracts().deployment().marketDomain();
    this.random = random;
    chain.credit(Keys.CONSUMER);
  }

  /** The figures so far, by their JSON pointer. */
  Map<String, Long> expected() {
    return expected;
  }

  /** Opens jobs on one device in one transaction. */
  List<Running> open(Rig rig, int count) {
    Offer offer = offer(rig, BigInteger.valueOf(random.nextLong(200_000, 900_000)));
    Bytes32 offerHash = offer.digest(market);
    long index = chain.contracts().devices().device(rig.address()).index();
    List<MarketCalls.BatchItem> items = new ArrayList<>();
    List<Running> jobs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Grade grade = Grade.of(random.nextInt(1, 6));
      Order order = order(offer.price(), grade);
      Bytes32 hash = order.digest(market);
      Accept accept = new Accept(JobIds.of(hash, 1), hash, offerHash, ANY);
      items.add(
          new MarketCalls.BatchItem(
              order, order.sign(market, Keys.CONSUMER), ANY, accept.sign(market, rig.device())));
      Bytes32 terms = JobCard.termsOf(hash, offerHash);
      var card = new JobCard(terms, order.consumer(), rig.owner().address(), index, offer.price());
      jobs.add(new Running(accept.jobId(), card, grade, chain.nowS()));
    }
    chain.send(Keys.RELAYER, chain.contracts().market().openBatch(ID, items, offer));
    return jobs;
  }

  /** Settles jobs with random verdicts. The first is always paid, so the device's time is sold. */
  void settle(List<Running> jobs) {
    List<Running> ordered =
        jobs.stream().sorted((a, b) -> Long.compareUnsigned(a.jobId(), b.jobId())).toList();
    List<Outcome.Entry> entries = new ArrayList<>();
    for (Running job : ordered) {
      VerdictCode code = VERDICTS.get(entries.isEmpty() ? 0 : random.nextInt(VERDICTS.size()));
      entries.add(new Outcome.Entry(verdict(job, code), ANY));
    }
    var outcome = new Outcome(COMMITTEE.epoch(), seq++, chain.nowS(), chain.nowS() + 60, entries);
    Bytes32 digest = outcome.report().digest(chain.contracts().deployment().settlementDomain());
    List<JobCard> cards = ordered.stream().map(Running::card).toList();
    chain.send(
        Keys.RELAYER,
        chain
            .contracts()
            .settlement()
            .settle(
                ID,
                outcome.report(),
                outcome.packedVerdicts(),
                cards,
                ScriptedChain.quorum(digest)));
  }

  private PackedVerdict verdict(Running job, VerdictCode code) {
    long price = job.card().amount().longValueExact();
    long paid = code == VerdictCode.OK ? price : code == VerdictCode.PARTIAL ? price / 3 : 0;
    expected.merge("/jobs", 1L, Long::sum);
    expected.merge("/paid", paid, Long::sum);
    expected.merge("/refunded", price - paid, Long::sum);
    if (paid > 0) {
      expected.merge("/soldS", chain.nowS() - job.openedS(), Long::sum);
      expected.merge("/work/" + kind(job.grade()), 1L, Long::sum);
    }
    return new PackedVerdict(
        job.jobId(), code, BigInteger.valueOf(paid), paid > 0 ? ANY : Bytes32.ZERO);
  }

  private static String kind(Grade grade) {
    return grade == Grade.ATTESTED ? "attested" : grade == Grade.ACCEPTED ? "accepted" : "rerun";
  }

  private Offer offer(Rig rig, BigInteger price) {
    BigInteger volume = BigInteger.valueOf(5_000_000_000L);
    long expiry = chain.nowS() + WINDOW_S;
    return new Offer(
        rig.address(),
        rig.deviceClass(),
        Offer.FIXED,
        price,
        1,
        WINDOW_S,
        volume,
        60_000,
        1,
        EVERY_GRADE,
        ++salt,
        expiry);
  }

  private Order order(BigInteger price, Grade grade) {
    return new Order(
        Keys.CONSUMER.address(),
        ANY,
        Bytes32.ZERO,
        Keys.RELAYER.address(),
        Bytes32.ZERO,
        0,
        grade.code(),
        0,
        price,
        price,
        MarketParams.testnet().feeBps(),
        1,
        chain.nowS() + WINDOW_S,
        300,
        WINDOW_S,
        WINDOW_S,
        ANY,
        Address.ZERO,
        0,
        ++salt);
  }
}
