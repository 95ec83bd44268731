package network.assay.coordinator.client.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.SealWish;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Given owners of whom some cheat, when a consumer tests them, then they lose his work. */
class AuditorTest {
  private static final int PRICE = 100;

  @TempDir Path orders;
  private final FakeMarket market = new FakeMarket(5);
  private final List<String> told = new ArrayList<>();
  private final AtomicInteger seeds = new AtomicInteger();
  private BookFile file;

  @BeforeEach
  void open() {
    file = new BookFile(orders);
  }

  private static Task task(int number) {
    return Task.of(request(number));
  }

  private static JobRequest request(int number) {
    TreeMap<String, byte[]> files = new TreeMap<>();
    files.put("text", ("job " + number).getBytes(UTF_8));
    ContainerJob job =
        new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            List.of("/count"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("result", 1, 1_000)),
            List.of(),
            new ContainerJob.Limits(1_000, 1 << 20, 1, 1 << 20, 1, 1_000, 1));
    return JobRequest.ofContainer(job, files, BigInteger.valueOf(PRICE));
  }

  private Market.Delivered run(int number, int sharePercent) {
    return new Auditor(
            market,
            file,
            new AuditRule(sharePercent),
            () -> Keccak.hashUtf8("seed " + seeds.getAndIncrement()),
            told::add)
        .run(task(number));
  }

  private void isRight(int number, Market.Delivered result) {
    assertThat(result.answer()).isEqualTo(ContentRoot.of(task(number).input()));
    assertThat(market.accepted).contains(result.ordered().order());
  }

  private Standing standing(int owner) {
    return new BookFile(orders).read().standing(FakeMarket.owner(owner));
  }

  @Test
  void aStrangerIsComparedBeforeHeIsPaid() throws Exception {
    market.add(1, PRICE, () -> true);
    market.add(2, PRICE + 1, () -> false);
    market.add(3, PRICE + 2, () -> false);
    isRight(1, run(1, 10));
    assertThat(market.paid(1)).isZero();
    assertThat(standing(1).isExcluded()).isTrue();
    assertThat(standing(2).passed() + standing(3).passed()).isEqualTo(2);
    assertThat(told)
        .anyMatch(line -> line.contains("answered wrongly: the owner is not paid for it"));
    Path evidence =
        orders
            .resolve("audit")
            .resolve("wrong-" + market.to(1).getFirst().ordered().order().hex() + ".json");
    assertThat(Files.readString(evidence))
        .contains(FakeMarket.owner(1).hex(), ContentRoot.of(task(1).input()).hex());
    isRight(2, run(2, 10));
    assertThat(market.to(1)).as("orders of the cheat").hasSize(1);
  }

  @Test
  void onlyJobsWithTheSameSealTestEachOther() {
    SealWish attested =
        SealWish.attested(_ -> {
          throw new AssertionError("no device is judged here");
        });
    assertThat(
            List.of(
                task(1).kind(),
                Task.of(request(1).sealed(SealWish.TO_DEVICE)).kind(),
                Task.of(request(1).sealed(attested)).kind()))
        .doesNotHaveDuplicates();
  }

  @Test
  void aNewcomerIsGivenAnEarlierJobFirst() {
    market.add(2, PRICE, () -> false);
    market.add(3, PRICE, () -> false);
    isRight(1, run(1, 10));
    market.add(1, PRICE - 1, () -> true);
    isRight(2, run(2, 10));
    assertThat(market.to(1)).hasSize(1);
    assertThat(market.to(1).getFirst().right())
        .as("the job that he was given is the first")
        .isEqualTo(ContentRoot.of(task(1).input()));
    assertThat(market.paid(1)).isZero();
    assertThat(standing(1).isExcluded()).isTrue();
  }

  @Test
  void nothingTellsTestsFromJobsAndTheyKeepToTheirShare() {
    Random random = new Random(6);
    for (int owner = 1; owner <= 4; owner++) {
      market.add(owner, PRICE, () -> false);
    }
    market.add(5, PRICE - 10, () -> random.nextInt(4) == 0);
    int jobs = 80;
    int since = 0;
    for (int job = 0; job < jobs; job++) {
      Market.Delivered result = run(job, 20);
      if (standing(5).isExcluded()) {
        isRight(job, result);
        since++;
      }
    }
    assertThat(since).as("jobs since the cheat was found").isPositive();
    Set<Bytes32> inputs = new HashSet<>();
    market.given.forEach(given -> {
      assertThat(inputs.add(given.inputRoot())).as("an input was seen before").isTrue();
      assertThat(given.inputBytes()).isEqualTo(4 * 1024);
    });
    AuditBook book = file.read();
    assertThat(book.testsPaid().add(book.jobsPaid()))
        .isEqualTo(
            market.given.stream()
                .filter(given -> market.accepted.contains(given.ordered().order()))
                .map(given -> given.ordered().price())
                .reduce(BigInteger.ZERO, BigInteger::add));
    assertThat(book.testsPaid().longValueExact())
        .isBetween(1L, (long) (jobs + 100) * PRICE * 20 / 100);
  }

  @Test
  void whoCannotBeTestedGetsNothing() {
    market.add(1, PRICE, () -> false);
    assertThatThrownBy(() -> run(1, 10))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("NO_OWNER"));
    market.add(2, PRICE, () -> false);
    file.change(book -> {
      book.putAside(BigInteger.valueOf(10 * PRICE));
      return true;
    });
    assertThatThrownBy(() -> run(1, 10))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("AUDIT_SHARE_USED"));
    assertThat(market.given).isEmpty();
  }

  @Test
  void whereNobodyAgreesNobodyIsPaid() {
    market.add(1, PRICE, () -> true);
    market.add(2, PRICE, () -> true);
    market.add(3, PRICE, () -> true);
    assertThatThrownBy(() -> run(1, 10))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("AUDIT_UNDECIDED"));
    assertThat(market.accepted).isEmpty();
    assertThat(file.read().excluded()).isEmpty();
    assertThat(file.read().testsPaid()).isZero();
  }

  @Test
  void whoAloneWasRightIsTakenBackOnceOthersSayTheSame() {
    Task task = task(1);
    Bytes32 right = Keccak.hashUtf8("right");
    Bytes32 wrong = Keccak.hashUtf8("wrong");
    file.change(book -> {
      for (int owner = 1; owner <= 5; owner++) {
        book.asked(task.work(), task.kind(), FakeMarket.owner(owner));
      }
      book.answered(task.work(), FakeMarket.owner(1), wrong);
      book.answered(task.work(), FakeMarket.owner(2), wrong);
      book.answered(task.work(), FakeMarket.owner(3), right);
      return true;
    });
    assertThat(file.read().excluded()).containsExactly(FakeMarket.owner(3));
    file.change(book -> {
      book.answered(task.work(), FakeMarket.owner(4), right);
      return true;
    });
    assertThat(file.read().excluded()).isEmpty();
    file.change(book -> {
      book.answered(task.work(), FakeMarket.owner(5), right);
      return true;
    });
    assertThat(file.read().excluded()).containsExactly(FakeMarket.owner(1), FakeMarket.owner(2));
  }

  @Test
  void theBookIsItsConsumersAlone() throws Exception {
    file.change(book -> {
      book.paid(FakeMarket.owner(1), BigInteger.TEN);
      return true;
    });
    assertThat(Files.getPosixFilePermissions(orders.resolve("audit/book.json")))
        .extracting(Enum::name)
        .containsExactlyInAnyOrder("OWNER_READ", "OWNER_WRITE");
  }
}
