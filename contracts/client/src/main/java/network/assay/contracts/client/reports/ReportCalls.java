package network.assay.contracts.client.reports;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.NetworkReportsAbi;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** NetworkReports: hourly reports, device classes and feeds. Thread-safe. */
public final class ReportCalls {
  /** The contract's name in the address book. */
  public static final String CONTRACT = "NetworkReports";

  private static final Logger LOG = LoggerFactory.getLogger(ReportCalls.class);
  private static final int FEEDS_MAX = 255;

  private final AssayContracts contracts;
  private final ContractReader reader;
  private final Address address;
  private final Eip712Domain domain;
  private final Map<Long, ClassVersion> versions = new ConcurrentHashMap<>();
  private final Schedule schedule;

  /**
   * A feed.
   *
   * @param adapter the contract with Chainlink's AggregatorV3 interface
   * @param latestRound the latest report with a value; 0 for none
   */
  public record Feed(String name, int decimals, Address adapter, long latestRound) {}

  /** The contract cannot check a file, so it may be one that this release does not read. */
  private record ClassVersion(long fromHour, Optional<DeviceClass> parsed) {}

  private ReportCalls(AssayContracts contracts, Address address) {
    this.contracts = contracts;
    this.reader = new ContractReader(contracts.rpc());
    this.address = address;
    Deployment at = contracts.deployment();
    this.domain = Eip712Domain.assay(at.chainId(), address);
    this.schedule =
        new Schedule(
            Long.parseLong(at.argument(CONTRACT, "slotS")),
            Long.parseLong(at.argument(CONTRACT, "hourS")));
  }

  /** Empty for a deployment without telemetry. Sends no request. */
  public static Optional<ReportCalls> of(AssayContracts contracts) {
    return contracts.deployment().find(CONTRACT).map(at -> new ReportCalls(contracts, at));
  }

  public Address address() {
    return address;
  }

  /** The domain of readings, reports and reward roots. */
  public Eip712Domain domain() {
    return domain;
  }

  public Schedule schedule() {
    return schedule;
  }

  public Optional<PostedReport> latest() {
    long round = reader.read(address, NetworkReportsAbi.latestReport()).round();
    return round == 0 ? Optional.empty() : Optional.of(round(round));
  }

  /** {@link #latest} for a loop. It is read again after the contract's events. */
  public Supplier<Optional<PostedReport>> watchLatest() {
    return contracts.rpc().watch(List.of(address), this::latest);
  }

  public Optional<PostedReport> report(long hour) {
    return reports(hour, hour + 1).stream().findFirst();
  }

  /** The reports from {@code fromHour} up to, and not including, {@code toHour}. */
  public List<PostedReport> reports(long fromHour, long toHour) {
    return LongStream.range(firstRoundFrom(fromHour), firstRoundFrom(toHour))
        .mapToObj(this::round)
        .toList();
  }

  /** The digest of the last report before this hour; zero if there is none. */
  public Bytes32 previousReport(long hour) {
    long round = firstRoundFrom(hour) - 1;
    return round == 0 ? Bytes32.ZERO : round(round).digest();
  }

  private long firstRoundFrom(long hour) {
    return reader.read(address, NetworkReportsAbi.firstRoundFrom(Math.max(0, hour)));
  }

  /** The report with this number, from 1 to that of the latest. */
  public PostedReport round(long round) {
    Structs.NetworkReportsReport stored = reader.read(address, NetworkReportsAbi.reportAt(round));
    List<BigInteger> values = Bounds.atMost(FEEDS_MAX, stored.feedValues());
    NetworkReport report =
        new NetworkReport(
            stored.hour(),
            stored.previousReport(),
            stored.manifestHash(),
            stored.scoresRoot(),
            values.stream().map(BigInteger::longValueExact).toList());
    return new PostedReport(round, report.digest(domain), report);
  }

  /** Posts a report that a quorum of the committee of {@code epoch} signed. Anyone may send it. */
  public TxIntent post(String id, NetworkReport report, long epoch, QuorumSignatures signatures) {
    var struct =
        new Structs.NetworkReportsReport(
            report.hour(),
            report.previousReport(),
            report.manifestHash(),
            report.scoresRoot(),
            report.feedValues().stream().map(BigInteger::valueOf).toList());
    String data = NetworkReportsAbi.postReport(struct, quorum(epoch, signatures)).data();
    return TxIntent.call(id, address, data);
  }

  static Structs.NetworkReportsQuorum quorum(long epoch, QuorumSignatures signatures) {
    return new Structs.NetworkReportsQuorum(
        epoch, BigInteger.valueOf(signatures.bitmask()), signatures.signatures());
  }

  /** All feeds, by index. */
  public List<Feed> feeds() {
    return Bounds.atMost(FEEDS_MAX, reader.read(address, NetworkReportsAbi.feeds())).stream()
        .map(feed -> new Feed(feed.name(), feed.decimals(), feed.adapter(), feed.latestRound()))
        .toList();
  }

  /**
   * Orders values by feed index, and ignores unknown names. The list ends with the last value, so
   * that a feed which is added later does not change a report's digest.
   */
  public List<Long> feedValues(Map<String, Long> byName) {
    List<Long> values = new ArrayList<>();
    feeds().forEach(feed -> values.add(byName.getOrDefault(feed.name(), NetworkReport.NO_VALUE)));
    while (!values.isEmpty() && values.getLast() == NetworkReport.NO_VALUE) {
      values.removeLast();
    }
    return List.copyOf(values);
  }

  /** The inverse of {@link #feedValues}. */
  public Map<String, Long> named(List<Long> feedValues) {
    List<Feed> feeds = feeds();
    Map<String, Long> byName = new LinkedHashMap<>();
    for (int i = 0; i < Math.min(feeds.size(), feedValues.size()); i++) {
      if (feedValues.get(i) != NetworkReport.NO_VALUE) {
        byName.put(feeds.get(i).name(), feedValues.get(i));
      }
    }
    return byName;
  }

  /** The classes in force in an hour: for each name, the last published version that has begun. */
  public List<DeviceClass> classes(long hour) {
    Map<String, DeviceClass> byName = new LinkedHashMap<>();
    long count = reader.read(address, NetworkReportsAbi.classCount());
    for (long index = 0; index < count; index++) {
      ClassVersion version = versions.computeIfAbsent(index, this::readClass);
      if (version.fromHour() <= hour) {
        version.parsed().ifPresent(parsed -> byName.put(parsed.name(), parsed));
      }
    }
    return List.copyOf(byName.values());
  }

  private ClassVersion readClass(long index) {
    var entry = reader.read(address, NetworkReportsAbi.classAt(index));
    try {
      return new ClassVersion(entry.fromHour(), Optional.of(DeviceClass.parse(entry.file())));
    } catch (ProtocolException e) {
      LOG.warn("Ignoring device class file {}, which is not valid: {}", index, e.getMessage());
      return new ClassVersion(entry.fromHour(), Optional.empty());
    }
  }

  /** The committee that was seated when the hour began; the first one for earlier hours. */
  public Committee committeeAt(long hour) {
    Deployment at = contracts.deployment();
    long epoch = contracts.committee().currentEpoch();
    // A committee answers until overlapS after the rotation that replaced it.
    long overlapS = epoch == 1 ? 0 : reader.read(at.committee(), OracleCommitteeAbi.overlapS());
    while (epoch > 1) {
      long untilS = reader.read(at.committee(), OracleCommitteeAbi.answersUntil(epoch - 1));
      if (untilS == 0) {
        return contracts.committee().committee(epochFromLogs(hour));
      }
      if (untilS - overlapS < schedule().hourStartS(hour)) {
        break;
      }
      epoch--;
    }
    return contracts.committee().committee(epoch);
  }

  /** The contract remembers the times of the last eight committees only. */
  private long epochFromLogs(long hour) {
    Deployment at = contracts.deployment();
    long block = BlockSearch.lastUpTo(contracts.rpc(), schedule().hourStartS(hour) - 1);
    if (block < at.deployBlock()) {
      return 1;
    }
    var rotated = OracleCommitteeAbi.CommitteeRotated.TYPE;
    LogFilter filter = LogFilter.of(List.of(at.committee())).events(rotated);
    return contracts.rpc().logs().newest(filter, at.deployBlock(), block, _ -> true).stream()
        .flatMap(log -> log.decode(rotated).stream())
        .mapToLong(OracleCommitteeAbi.CommitteeRotated::epoch)
        .max()
        .orElse(1);
  }
}
