package network.assay.coordinator.app.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.flow.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class RentalsTest {
  private static final long JOB = 7;
  private static final long START_MS = 1_800_000_000_000L;
  private static final Signature SIGNED = Signature.fromHex("0x" + "11".repeat(64) + "1b");

  private final Database database = TestDatabase.empty();

  private long reachableAfter(long... reportsMs) {
    return database.transaction(tx -> {
      Rentals.open(tx, JOB);
      for (long atMs : reportsMs) {
        Rentals.seen(tx, JOB, new Rentals.HostKey("key", SIGNED), START_MS + atMs);
      }
      return Rentals.open(tx, JOB).reachableMs();
    });
  }

  @Test
  void anOutageIsNeverBilled() {
    assertThat(reachableAfter(0, 5_000, 10_000, 3_600_000, 3_605_000)).isEqualTo(15_000);
  }

  @Test
  void repeatedAndLateReportsAddNoTime() {
    assertThat(reachableAfter(0, 5_000, 5_000, 1_000, 5_000, 6_000)).isEqualTo(6_000);
  }

  @Test
  void aTopUpIsDueOnlyInItsTimeAndForItsEscrow() {
    var tranche = new Rentals.Tranche(BigInteger.TEN, BigInteger.TWO, 2_700, 3_660, SIGNED);
    database.run(tx -> {
      Rentals.putTranches(tx, JOB, List.of(tranche));

      assertThat(Rentals.dueTranche(tx, JOB, BigInteger.TEN, 2_700)).isEmpty();
      assertThat(Rentals.dueTranche(tx, JOB, BigInteger.ONE, 2_701)).isEmpty();
      assertThat(Rentals.dueTranche(tx, JOB, BigInteger.TEN, 2_701)).contains(tranche);
    });
  }

  @Test
  void aLogKeepsItsNewestLines() {
    List<JobLogs.Line> lines =
        LongStream.range(0, JobLogs.LINES_MAX + 5)
            .mapToObj(line -> new JobLogs.Line(line * 80, 0, "stdout", "line " + line))
            .toList();

    database.run(tx -> {
      JobLogs.add(tx, JOB, lines);

      assertThat(JobLogs.from(tx, JOB, 0, lines.size())).isEqualTo(lines.subList(5, lines.size()));
    });
  }
}
