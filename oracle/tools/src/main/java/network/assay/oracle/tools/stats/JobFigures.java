package network.assay.oracle.tools.stats;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.contracts.service.stats.JobLedger;
import network.assay.contracts.service.stats.JobTally;
import network.assay.contracts.service.stats.OrderGrades;
import network.assay.contracts.service.stats.WorkCounts;
import network.assay.contracts.service.stats.WorkKind;

/**
 * The jobs that ended and the inference that was cleared in a period, with the field names of a
 * coordinator's statistics.
 *
 * @param nodes the devices that had a paid job, by address
 */
record JobFigures(
    long jobs,
    long soldS,
    BigInteger paid,
    BigInteger refunded,
    BigInteger slashed,
    WorkCounts work,
    InferenceSales inference,
    BigInteger inferenceRefunded,
    Map<String, Node> nodes) {
  private static final int INPUT_BYTES_MAX = 1 << 20;

  /** What one device sold. */
  record Node(long soldS, BigInteger paid) {
    Node plus(Node other) {
      return new Node(soldS + other.soldS, paid.add(other.paid));
    }
  }

  static JobFigures read(
      AssayContracts contracts, JobLedger ledger, Period period, Progress progress) {
    List<JobTally> jobs = ledger.endedJobs(period.throughBlock(), period.fromS(), period.toS());
    List<JobTally> paid = jobs.stream().filter(job -> job.paid.signum() > 0).toList();
    Map<String, Node> nodes = new TreeMap<>();
    paid.forEach(job ->
        nodes.merge(requireNonNull(job.device).hex(), new Node(job.soldS(), job.paid), Node::plus));
    return new JobFigures(
        jobs.size(),
        jobs.stream().mapToLong(JobTally::soldS).sum(),
        sum(jobs, job -> job.paid),
        sum(jobs, job -> job.refunded),
        sum(jobs, job -> job.slashed),
        work(contracts, paid.stream().filter(job -> job.slashedTx == null).toList(), progress),
        ledger.inference(period.throughBlock(), period.fromS(), period.toS()).values().stream()
            .reduce(InferenceSales.NONE, InferenceSales::plus),
        ledger.inferenceRefunds(period.throughBlock(), period.fromS(), period.toS()),
        nodes);
  }

  private static BigInteger sum(List<JobTally> jobs, Function<JobTally, BigInteger> amount) {
    return jobs.stream().map(amount).reduce(BigInteger.ZERO, BigInteger::add);
  }

  private static WorkCounts work(AssayContracts contracts, List<JobTally> paid, Progress progress) {
    Set<Address> consumers = paid.stream().map(job -> job.consumer).collect(toSet());
    Set<String> transactions = paid.stream().map(job -> job.orderedTx).collect(toSet());
    Map<Bytes32, Grade> grades = new HashMap<>();
    int done = 0;
    for (String tx : transactions) {
      progress.report("Reading orders", done++, transactions.size());
      grades.putAll(
          OrderGrades.in(input(contracts, tx), consumers, contracts.deployment().markets()));
    }
    Function<JobTally, WorkKind> kind =
        job -> WorkKind.of(Optional.ofNullable(grades.get(job.orderHash)), job.verdict);
    return WorkCounts.of(paid.stream().collect(groupingBy(kind, counting())));
  }

  /** Empty if the endpoint no longer indexes the transaction. */
  private static byte[] input(AssayContracts contracts, String tx) {
    return contracts
        .rpc()
        .read(
            "transaction " + tx,
            node ->
                node.callOptional(
                    "eth_getTransactionByHash", List.of(tx), it -> it.path("input").asString("0x")))
        .filter(text -> text.length() <= 2 * INPUT_BYTES_MAX)
        .map(text -> Hex.decode(text, INPUT_BYTES_MAX))
        .orElse(new byte[0]);
  }
}
