package network.assay.coordinator.app.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
@Timeout(60)
class DueWorkTest {
  private static final Address NAMED = TestParties.address(0x77);
  private static final Address OTHER = TestParties.address(0x78);

  private final Database database = TestDatabase.empty();
  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

  private static String word(Address address) {
    return "0x" + "0".repeat(24) + address.hex().substring(2);
  }

  private static ChainLog log(String event, int indexed) {
    List<String> topics =
        Stream.of(Keccak.hashUtf8(event).hex(), word(NAMED), word(OTHER), word(OTHER))
            .limit(1L + indexed)
            .toList();
    String hash = Bytes32.ZERO.hex();
    return new ChainLog(OTHER.hex(), topics, "0x", hash, 1, hash, 0, 0);
  }

  private ChangeNotifier listening() throws InterruptedException {
    var notifier = new ChangeNotifier(database);
    notifier.add(
        new ChangeNotifier.Listener() {
          @Override
          public void onChange(String topic, String id) {
            heard.add(topic + " " + id);
          }

          @Override
          public void onGap() {
            heard.add("connected");
          }
        });
    notifier.start();
    assertThat(heard.take()).isEqualTo("connected");
    return notifier;
  }

  @ParameterizedTest
  @CsvSource({
    "'DeviceDeactivated(address,address,uint40)', 3",
    "'CoordinatorNamed(address,address)', 2",
    "'ProviderSuspended(address,uint40)', 1",
    "'ProviderLeft(address,uint96)', 1"
  })
  void everyReplicaHearsWhomAnEventNames(String event, int indexed) throws InterruptedException {
    try (ChangeNotifier notifier = listening()) {
      var due = new DueWork();
      database.run(tx -> due.mark(tx, log(event, indexed)));
      due.publish(notifier);
      assertThat(heard.take()).isEqualTo("standing " + NAMED.hex());
    }
  }
}
