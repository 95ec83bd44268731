package network.assay.coordinator.app.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.store.Database;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One upload, whose parts a load balancer spreads over two replicas. */
@Tag("integration")
class SharedPartsTest {
  private final byte[] content = new byte[18_000_000];
  @TempDir Path folder;
  private Database database;
  private Claim claim;
  private StoredObjects first;
  private StoredObjects second;

  @BeforeEach
  void start() throws IOException {
    new Random(1).nextBytes(content);
    database = TestDatabase.empty();
    claim = Claim.ofConsumer(Address.ZERO, ContentRoot.of(content), content.length);
    first = replica("first");
    second = replica("second");
    first.reserve(claim);
  }

  private StoredObjects replica(String name) throws IOException {
    var limits = new StoredObjects.Limits(1 << 30, 1 << 30, 1 << 30, Duration.ofHours(6), 1);
    var store = new DiskStore(folder.resolve("store"));
    return new StoredObjects(database, store, folder.resolve(name), limits, true);
  }

  @Test
  void eachReplicaContinuesWhereTheOtherStopped() throws IOException {
    send(first, content, 0, 2_000_000);
    send(second, content, 2_000_000, 10_000_020);
    assertThat(first.received(claim)).isEqualTo(10_000_020);
    send(first, content, 10_000_020, 12_000_000);
    send(second, content, 12_000_000, content.length);

    assertWhole();
  }

  @Test
  void aPartThatBothReplicasTookCountsOnce() throws IOException {
    try (StoredObjects.Incoming brokenOff = first.append(claim, 0)) {
      brokenOff.write(content, 0, 1_400_000);
      send(second, content, 0, 6_000_000);
    }
    send(first, content, 6_000_000, content.length);

    assertWhole();
  }

  @Test
  void aWrongUploadBeginsAgainAtEveryReplica() throws IOException {
    send(first, new byte[content.length], 0, 2_000_000);
    assertThatThrownBy(() -> send(second, content, 2_000_000, content.length))
        .hasMessageContaining("discarded");
    assertThat(storedFiles()).isZero();

    send(first, content, 0, content.length);
    assertWhole();
  }

  @Test
  void tinyPartsAreTakenButCostNoObjects() throws IOException {
    for (int from = 0; from < 20; from++) {
      send(first, content, from, from + 1);
    }
    assertThat(storedFiles()).isZero();

    send(first, content, 20, 2_000_000);
    send(second, content, 2_000_000, content.length);
    assertWhole();
  }

  @Test
  void onlyAbandonedPartsAreSwept() throws IOException {
    send(first, content, 0, 2_000_000);
    second.sweepIncoming();
    assertThat(storedFiles()).isOne();

    database.run(
        tx -> tx.sql("UPDATE upload_parts SET created_at=now() - interval '7 h'").update());
    second.sweepIncoming();
    assertThat(storedFiles()).isZero();
    assertThat(first.received(claim)).isZero();
  }

  private void send(StoredObjects to, byte[] bytes, int from, int end) throws IOException {
    try (StoredObjects.Incoming part = to.append(claim, from)) {
      part.write(bytes, from, end - from);
    }
  }

  private void assertWhole() throws IOException {
    assertThat(first.received(claim)).isEqualTo(content.length);
    try (InputStream in = first.open(claim.root(), 0, content.length)) {
      assertThat(Arrays.mismatch(in.readAllBytes(), content)).isEqualTo(-1);
    }
    assertThat(storedFiles()).isOne();
  }

  private long storedFiles() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
      return files.filter(Files::isRegularFile).count();
    }
  }
}
