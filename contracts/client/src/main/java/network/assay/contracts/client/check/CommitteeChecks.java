package network.assay.contracts.client.check;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.SettlementAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.JobFacts;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobState;

/** Checks that the committee can reach a quorum, has enough stake and reports jobs on time. */
final class CommitteeChecks {
  private static final EventType<?> REPORT = SettlementAbi.ReportAccepted.TYPE;
  private static final EventType<?> INCOMPLETE = SettlementAbi.ReportIncomplete.TYPE;
  private static final int JOBS_ASKED_MAX = 500;
  private static final int RECENT_BLOCKS = 500;

  private final AssayContracts contracts;
  private final Deployment at;
  private final ContractReader reader;
  private final Findings findings;

  CommitteeChecks(AssayContracts contracts, ContractReader reader, Findings findings) {
    this.contracts = contracts;
    this.at = contracts.deployment();
    this.reader = reader;
    this.findings = findings;
  }

  /** Checks the committee's digest and quorum, and that the market uses the current epoch. */
  void able() {
    findings.guarded(
        "committee",
        () -> {
          long epoch = contracts.committee().currentEpoch();
          Committee committee =
              // Throws unless the committee has 3f+1 members, from 4 to 31.
              contracts.committee().committee(epoch);
          findings.equal(
              "committee's digest",
              contracts.committee().epochDigest(epoch).hex(),
              committee.digest(at.chainId(), at.committee()).hex());
          findings.equal(
              "market's epoch", "" + reader.read(at.market(), JobMarketAbi.epoch()), "" + epoch);
          findings.add(quorum(epoch, committee));
        });
  }

  private CheckResult quorum(long epoch, Committee committee) {
    int able = seated(committee).size();
    String size =
        able
            + " of "
            + committee.n()
            + " keys can sign in epoch "
            + epoch
            + ", a quorum is "
            + committee.quorum();
    return able >= committee.quorum()
        ? new CheckResult.Accepted("committee", size)
        : new CheckResult.Rejected("committee", size, "a quorum: rotate to a new committee");
  }

  private List<Address> seated(Committee committee) {
    return committee.keys().stream().filter(key -> !contracts.committee().isRemoved(key)).toList();
  }

  List<Address> seated() {
    return seated(contracts.committee().committee(contracts.committee().currentEpoch()));
  }

  /** Reports how long the previous committee remains responsible for its jobs. */
  void overlap(long nowS) {
    findings.ask(
        "committee before",
        () -> {
          long epoch = contracts.committee().currentEpoch();
          if (epoch == 1) {
            return new CheckResult.Accepted("committee before", "none, this is the first");
          }
          long leftS =
              reader.read(at.committee(), OracleCommitteeAbi.answersUntil(epoch - 1)) - nowS;
          return new CheckResult.Accepted(
              "committee before",
              leftS > 0
                  ? "epoch "
                      + (epoch - 1)
                      + " remains liable for its jobs for another "
                      + leftS
                      + " s"
                  : "epoch " + (epoch - 1) + " has retired");
        });
  }

  /**
   * Checks the stake of each committee member.
   *
   * @param deployedS the time of deployment, at which the first committee's grace period starts
   */
  void bonds(long nowS, long deployedS) {
    findings.guarded(
        "oracles' stake",
        () -> {
          OracleParams params = contracts.oracleStake().params();
          long graceLeftS = deployedS + params.bondGraceS() - nowS;
          for (Address key : seated()) {
            String check = "stake behind oracle " + key;
            findings.ask(check, () -> bond(check, key, params.bondMin(), graceLeftS));
          }
        });
  }

  private CheckResult bond(String check, Address key, BigInteger want, long graceLeftS) {
    OracleStakeCalls.Bond bond = contracts.oracleStake().bond(key);
    String got = Units.dollars(bond.active());
    if (bond.punished()) {
      return new CheckResult.Rejected(
          check, "punished: it contradicted itself", "another key in the committee");
    }
    if (bond.active().compareTo(want) >= 0) {
      return new CheckResult.Accepted(check, got + " by " + bond.operator());
    }
    return graceLeftS > 0
        ? new CheckResult.Noted(
            check,
            got
                + ", and needs "
                + Units.dollars(want)
                + " within "
                + graceLeftS
                + " s, or anyone may remove it")
        : new CheckResult.Rejected(
            check, got, "at least " + Units.dollars(want) + ", or anyone may remove it");
  }

  void reports(RpcEndpoints rpc, long nowS) {
    findings.guarded(
        "reports",
        () -> {
          Searched searched = recentEvents(rpc);
          ChainLog last = null;
          Map<Long, Long> runUntil = new LinkedHashMap<>();
          for (ChainLog log : searched.logs()) {
            if (log.is(REPORT)) {
              last = log;
            }
            contracts
                .events()
                .decode(log)
                .ifPresent(event -> {
                  switch (event) {
                    case AssayEvent.JobAccepted job -> runUntil.put(job.jobId(), job.runUntil());
                    case AssayEvent.JobOpened job -> runUntil.put(job.jobId(), job.runUntil());
                    default -> {}
                  }
                });
          }
          if (searched.isComplete()) {
            findings.add(lastReport(rpc, last, runUntil.size(), nowS));
          }
          CheckResult overdue = overdue(runUntil, nowS);
          // After a partial search, report overdue jobs, but do not report that there are none.
          if (searched.isComplete() || !(overdue instanceof CheckResult.Accepted)) {
            findings.add(overdue);
          }
        });
  }

  private record Searched(List<ChainLog> logs, boolean isComplete) {}

  /** Reads events back to the last report, or only recent ones if a full scan is too costly. */
  private Searched recentEvents(RpcEndpoints rpc) {
    LogFilter filter =
        LogFilter.of(List.of(at.settlement(), at.market()))
            .events(REPORT, INCOMPLETE, JobMarketAbi.JobAccepted.TYPE, JobMarketAbi.JobOpened.TYPE);
    Predicate<ChainLog> isReport = log -> log.is(REPORT);
    long from = Math.max(at.deployBlock(), rpc.heads().latest().number() - RECENT_BLOCKS);
    List<ChainLog> recent = rpc.logs().newest(filter, from, isReport);
    if (from == at.deployBlock() || recent.stream().anyMatch(isReport)) {
      return new Searched(recent, true);
    }
    // Probe with a rare event, only to learn whether this endpoint can scan all blocks cheaply.
    LogFilter rare = LogFilter.of(List.of(at.settlement())).events(INCOMPLETE);
    if (rpc.logs().allIfAffordable(rare, at.deployBlock()).isPresent()) {
      return new Searched(rpc.logs().newest(filter, at.deployBlock(), isReport), true);
    }
    findings.add(
        new CheckResult.Noted(
            "reports",
            "only the last "
                + RECENT_BLOCKS
                + " blocks were searched on this endpoint, so the last report and older overdue jobs were NOT checked"));
    return new Searched(recent, false);
  }

  private static CheckResult lastReport(
      RpcEndpoints rpc, @org.jspecify.annotations.Nullable ChainLog last, int jobs, long nowS) {
    if (last == null) {
      return jobs == 0
          ? new CheckResult.Accepted("last report", "none, and no job was accepted yet")
          : new CheckResult.Noted("last report", "none yet, " + jobs + " jobs were accepted");
    }
    long number = last.blockNumber();
    BlockHeader header = rpc.header(number);
    return new CheckResult.Accepted(
        "last report", (nowS - header.timestampS()) + " s ago, in block " + number);
  }

  /** Counts the recent jobs that are still running or committed after their deadline. */
  private CheckResult overdue(Map<Long, Long> runUntil, long nowS) {
    int asked = 0;
    int late = 0;
    String example = "";
    for (Map.Entry<Long, Long> each : runUntil.entrySet().stream().toList().reversed()) {
      if (each.getValue() >= nowS) {
        continue;
      }
      if (++asked > JOBS_ASKED_MAX) {
        break;
      }
      JobFacts job = contracts.market().job(each.getKey());
      boolean waits = job.state() == JobState.RUNNING || job.state() == JobState.COMMITTED;
      if (waits && job.deadline() < nowS) {
        late++;
        example = "job " + each.getKey() + " is " + job.state();
      }
    }
    return late == 0
        ? new CheckResult.Accepted("jobs without a report", "none is overdue")
        : new CheckResult.Rejected(
            "jobs without a report",
            late + " overdue, " + example,
            "none: check that the oracles are running. Anyone may expire these jobs");
  }
}
