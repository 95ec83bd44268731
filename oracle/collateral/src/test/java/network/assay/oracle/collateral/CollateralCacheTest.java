package network.assay.oracle.collateral;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import network.assay.testchain.fixtures.TestJvm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CollateralCacheTest {
  private static final Instant NOW = Samples.NOW;
  private static final Instant LATER = NOW.plus(Duration.ofDays(30));

  @TempDir Path folder;

  @Test
  void anItemThatCannotBeReadForAMomentIsKept() throws Exception {
    try (CollateralCache cache = open()) {
      cache.put(Samples.tcb(7, NOW, LATER), NOW);
      CollateralCache.Entry entry = cache.list().getFirst();
      Path file = folder.resolve(entry.fileName());
      Files.delete(file);
      Files.createDirectory(file);

      assertThat(cache.read(entry)).isEmpty();
      assertThat(cache.list()).containsExactly(entry);
    }
  }

  @Test
  void anItemIsStoredOnceAndReadWholeAfterAReopening() {
    CollateralItem item =
        Samples.tcb(7, NOW, LATER).with("a chain".getBytes(StandardCharsets.UTF_8));
    try (CollateralCache cache = open()) {
      cache.put(item, NOW);
      cache.put(item, NOW);
      assertThat(cache.list()).hasSize(1);
    }
    try (CollateralCache cache = open()) {
      CollateralItem got = cache.read(cache.list().getFirst()).orElseThrow();
      assertThat(got.raw()).isEqualTo(item.raw());
      assertThat(got.validity()).isEqualTo(item.validity());
      assertThat(got).isEqualTo(item);
      assertThat(got.forVerifier().issuerChain()).hasSize(1);
    }
  }

  @Test
  void aFullCacheMakesRoomByWhatExpiredAndThenByWhatExpiresSoonest() {
    CollateralCache.Limits three = new CollateralCache.Limits(3, CollateralItem.BYTES_MAX);
    try (CollateralCache cache = CollateralCache.open(folder, three)) {
      cache.put(Samples.tcb(1, NOW.minusSeconds(9), NOW.minusSeconds(1)), NOW);
      cache.put(Samples.tcb(2, NOW, NOW.plusSeconds(10)), NOW);
      cache.put(Samples.tcb(3, NOW, LATER), NOW);
      cache.put(Samples.tcb(4, NOW, LATER), NOW);
      assertThat(keys(cache)).containsExactly("000000000002", "000000000003", "000000000004");
      cache.put(Samples.tcb(5, NOW, LATER), NOW);
      assertThat(keys(cache)).containsExactly("000000000003", "000000000004", "000000000005");
    }
  }

  private static List<String> keys(CollateralCache cache) {
    return cache.list().stream().map(CollateralCache.Entry::key).toList();
  }

  @Test
  void whatRottedOnDiskIsAsGoodAsAbsent() throws Exception {
    CollateralItem item = Samples.tcb(7, NOW, LATER);
    try (CollateralCache cache = open()) {
      cache.put(item, NOW);
      Path file = files().getFirst();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length - 1] ^= 1;
      Files.write(file, bytes);
      assertThat(cache.read(cache.list().getFirst())).isEmpty();
      assertThat(cache.list()).isEmpty();
      assertThat(files()).isEmpty();
      cache.put(item, NOW);
      assertThat(cache.read(cache.list().getFirst())).isPresent();
      Files.write(files().getFirst(), new byte[] {1, 2, 3});
    }
    try (CollateralCache cache = open()) {
      assertThat(cache.list()).isEmpty();
    }
  }

  @Test
  void twoOpenersOfOneFolderSeeEachOthersItems() {
    try (CollateralCache one = open();
        CollateralCache other = open()) {
      one.put(Samples.tcb(1, NOW, LATER), NOW);
      other.put(Samples.tcb(2, NOW, LATER), NOW);
      one.refresh();
      assertThat(keys(one)).containsExactly("000000000001", "000000000002");
    }
  }

  /** Another process writes items as fast as it can and is killed in the middle, four times. */
  @Test
  void aProcessKilledWhileWritingLeavesOnlyWholeItems() throws Exception {
    int whole = 0;
    for (int round = 0; round < 4; round++) {
      Process writer =
          TestJvm.java(Writer.class.getName(), folder.toString(), Integer.toString(round))
              .redirectErrorStream(true)
              .start();
      try (BufferedReader out =
          new BufferedReader(
              new InputStreamReader(writer.getInputStream(), StandardCharsets.UTF_8))) {
        assertThat(out.readLine()).isEqualTo("writing");
        Thread.sleep(40 + 30L * round);
      } finally {
        writer.destroyForcibly().waitFor();
      }
      try (CollateralCache cache = open()) {
        for (CollateralCache.Entry entry : cache.list()) {
          assertThat(cache.read(entry)).as(entry.key()).isPresent();
        }
        whole = cache.list().size();
      }
      assertThat(names()).noneMatch(name -> name.endsWith(".new"));
    }
    assertThat(whole).isPositive();
  }

  /** The process that is killed. */
  static final class Writer {
    private Writer() {}

    public static void main(String[] args) {
      try (CollateralCache cache =
          CollateralCache.open(Path.of(args[0]), CollateralCache.Limits.defaults())) {
        for (int i = 0; i < 100_000; i++) {
          if (i == 3) {
            System.out.println("writing");
          }
          cache.put(Samples.tcb(Integer.parseInt(args[1]) * 1_000_000 + i, NOW, LATER), NOW);
        }
      }
    }
  }

  private CollateralCache open() {
    return CollateralCache.open(folder, CollateralCache.Limits.defaults());
  }

  private List<Path> files() throws Exception {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.toString().endsWith(".item")).sorted().toList();
    }
  }

  private List<String> names() throws Exception {
    try (Stream<Path> all = Files.list(folder)) {
      return new ArrayList<>(all.map(file -> String.valueOf(file.getFileName())).toList());
    }
  }
}
