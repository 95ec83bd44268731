package network.assay.coordinator.app.figures;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.FakeMetered;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.NotifyingTransactions;

/** Writes a chain's history as its logs, encoded as the contracts do; block N is of second N. */
public final class History {
  private static final Bytes32 ANY = Keccak.hashUtf8("any");

  private static final Address INFERENCE = TestParties.address(0xb1);

  private final Database database;
  private final FakeChain chain;
  private final FiguresFeed feed;
  private final List<ChainLog> logs = new ArrayList<>();

  public History(Database database, FakeChain chain) {
    this.database = database;
    this.chain = chain;
    chain.seconds = java.util.Optional.of(new FakeMetered());
    this.feed =
        new FiguresFeed(
            FakeChain.with(Map.of("RateMarket", seconds(), InferenceCalls.CONTRACT, INFERENCE)));
  }

  /** Delivers the block of this second with what was said since the last one. */
  public void at(long second) {
    new NotifyingTransactions(database)
        .inTransaction(tx -> {
          feed.onBlock(header(second), logs.stream().map(log -> inBlock(log, second)).toList(), tx);
          return true;
        });
    logs.clear();
  }

  private static ChainLog inBlock(ChainLog log, long block) {
    return new ChainLog(
        log.address(),
        log.topics(),
        log.data(),
        log.blockHash(),
        block,
        log.transactionHash(),
        0,
        log.logIndex());
  }

  /** Moves the events since the last block into one transaction. */
  History inOneTransaction() {
    logs.replaceAll(log ->
        new ChainLog(
            log.address(), log.topics(), log.data(), ANY.hex(), 1, ANY.hex(), 0, log.logIndex()));
    return this;
  }

  void rollBack(long toBlock) {
    new NotifyingTransactions(database)
        .inTransaction(tx -> {
          feed.onRollback(toBlock, tx);
          return true;
        });
  }

  private static BlockHeader header(long second) {
    return new BlockHeader(second, ANY.hex(), ANY.hex(), second, BigInteger.ZERO, 30_000_000, "0x");
  }

  /** The transaction that an event of this job has. */
  public static String tx(String event, long job) {
    return Keccak.hashUtf8(event + " " + job).hex();
  }

  private void log(Address by, String event, String types, int indexed, Object... members) {
    List<String> topics = new ArrayList<>(List.of(Keccak.hashUtf8(event + types).hex()));
    Bytes data = Bytes.start();
    for (int i = 0; i < members.length; i++) {
      byte[] word = word(members[i]);
      if (i < indexed) {
        topics.add(Bytes32.of(word).hex());
      } else {
        data.raw(word);
      }
    }
    long job = members[0] instanceof Long id ? id : 0;
    logs.add(
        new ChainLog(
            by.hex(),
            topics,
            network.assay.contracts.protocol.Hex.encode(data.toArray()),
            ANY.hex(),
            1,
            tx(event, job),
            0,
            logs.size()));
  }

  private static byte[] word(Object member) {
    return switch (member) {
      case Bytes32 bytes -> bytes.toArray();
      case Address address -> Bytes.start().raw(new byte[12]).raw(address).toArray();
      case Boolean is -> Bytes.start().u256(is ? BigInteger.ONE : BigInteger.ZERO).toArray();
      case Long id -> Bytes.start().u256(new BigInteger(Long.toUnsignedString(id))).toArray();
      default -> Bytes.start().u256(new BigInteger(member.toString())).toArray();
    };
  }

  private Address market() {
    return chain.deployment().market();
  }

  private Address seconds() {
    return chain.deployment().place("RateMarket");
  }

  private Address settlement() {
    return chain.deployment().settlement();
  }

  public History registered(Address device, Address provider, Bytes32 deviceClass) {
    String types = "(address,address,uint40,bytes32,bytes32)";
    log(
        chain.deployment().devices(),
        "DeviceRegistered",
        types,
        3,
        device,
        provider,
        1,
        deviceClass,
        ANY);
    return this;
  }

  public History sessionCharged(Bytes32 session, Bytes32 window) {
    log(INFERENCE, "SessionCharged", "(bytes32,bytes32,uint96)", 2, session, window, 1);
    return this;
  }

  public History sessionEnded(Bytes32 session) {
    log(INFERENCE, "SessionEnded", "(bytes32,uint40)", 1, session, 0);
    return this;
  }

  public History responseFailed(Bytes32 window, Bytes32 request, Address provider) {
    String types = "(bytes32,bytes32,address,uint8,uint96,uint96,uint96)";
    log(INFERENCE, "ResponseFailed", types, 3, window, request, provider, 1, 0, 0, 0);
    return this;
  }

  History funded(long job, Address consumer, long amount) {
    String types = "(uint64,bytes32,address,uint96,uint8,uint40)";
    log(market(), "JobFunded", types, 3, job, ANY, consumer, amount, 1, 0);
    return this;
  }

  History assigned(long job, Address device, long price) {
    String types = "(uint64,bytes32,address,address,uint40,uint96,uint40)";
    log(market(), "JobAssigned", types, 3, job, ANY, device, device, 1, price, 0);
    return this;
  }

  History accepted(long job, Address device) {
    String types = "(uint64,address,uint64,uint96,uint40,bytes32)";
    log(market(), "JobAccepted", types, 2, job, device, 1, 0, 0, ANY);
    return this;
  }

  public History opened(long job, Address consumer, Address device, long price) {
    String types =
        "(uint64,bytes32,address,bytes32,address,address,uint40,uint96,uint64,uint40,bytes32)";
    log(
        market(),
        "JobOpened",
        types,
        3,
        job,
        ANY,
        consumer,
        ANY,
        device,
        device,
        1,
        price,
        1,
        0,
        ANY);
    return this;
  }

  History openedBySecond(long job, Address consumer, Address device, long price, long funded) {
    String types =
        "(uint64,bytes32,address,bytes32,address,address,uint40,uint8,uint96,uint96,uint96,uint64,uint40,bytes32)";
    log(
        seconds(),
        "RateJobOpened",
        types,
        3,
        job,
        ANY,
        consumer,
        ANY,
        device,
        device,
        1,
        1,
        price,
        funded,
        0,
        1,
        0,
        ANY);
    return this;
  }

  public History reported(long job, int code, long paid) {
    log(
        market(),
        "JobReported",
        "(uint64,uint8,uint96,uint40,bytes32)",
        1,
        job,
        code,
        paid,
        0,
        ANY);
    return this;
  }

  History judged(long job, int code, long paid, long refunded, long cumulative) {
    String types = "(uint64,uint8,uint96,uint96,uint40,bytes32,uint96)";
    log(seconds(), "RateVerdict", types, 1, job, code, paid, refunded, 0, ANY, cumulative);
    return this;
  }

  History refunded(long job, Address consumer, long amount) {
    log(market(), "JobRefunded", "(uint64,address,uint96)", 2, job, consumer, amount);
    return this;
  }

  History expired(long job, int from) {
    log(market(), "JobExpired", "(uint64,uint8)", 1, job, from);
    return this;
  }

  History slashed(long job, Address provider, long taken) {
    String types = "(uint64,address,uint96,uint96,uint96,uint96)";
    log(settlement(), "JobSlashed", types, 2, job, provider, taken, 0, taken, 0);
    return this;
  }

  History ruled(long job, int code, long paid, boolean upheld) {
    String types = "(uint64,uint8,uint96,bool)";
    log(settlement(), "DisputeResolved", types, 1, job, code, paid, upheld);
    return this;
  }
}
