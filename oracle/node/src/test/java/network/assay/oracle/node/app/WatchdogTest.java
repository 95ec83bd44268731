package network.assay.oracle.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.DiskHealth;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchdogTest {
  private static final EcdsaSigner KEY =
      KeySigner.of(Secp256k1.PrivateKey.of(Keccak.hashUtf8("key").toArray()));

  @TempDir private Path folder;
  private boolean isDeciding = true;

  private Watchdog watchdog(EcdsaSigner key, Path data) {
    return new Watchdog(
        new RetryingSigner(key, Duration.ZERO), new DiskHealth(data), () -> isDeciding);
  }

  private static Optional<String> failureAfter(int checks, Watchdog watchdog) {
    IntStream.range(0, checks).forEach(_ -> watchdog.check());
    return watchdog.failure();
  }

  @Test
  void anIdleNodeNoticesThatItsKeyCannotSign() {
    EcdsaSigner unplugged =
        new EcdsaSigner() {
          @Override
          public Address address() {
            return KEY.address();
          }

          @Override
          public Signature sign(Bytes32 digest) {
            throw new IllegalStateException("unplugged");
          }
        };
    assertThat(failureAfter(1, watchdog(unplugged, folder)).orElseThrow()).contains("unplugged");
  }

  @Test
  void onlyConsecutiveFailedWritesEndTheNode() throws IOException {
    Path data = folder.resolve("data");
    Watchdog watchdog = watchdog(KEY, data);
    assertThat(failureAfter(Watchdog.FAILED_WRITES_MAX - 1, watchdog)).isEmpty();
    assertThat(watchdog.diskHealth().isUp()).isFalse();
    Files.createDirectory(data);
    watchdog.check();
    Files.delete(data);
    assertThat(failureAfter(Watchdog.FAILED_WRITES_MAX - 1, watchdog)).isEmpty();
    assertThat(failureAfter(1, watchdog).orElseThrow()).contains("Cannot write");
  }

  @Test
  void anEventLoopThatStaysBlockedEndsTheNode() {
    Watchdog watchdog = watchdog(KEY, folder);
    isDeciding = false;
    assertThat(failureAfter(Watchdog.BLOCKED_CHECKS_MAX - 1, watchdog)).isEmpty();
    assertThat(failureAfter(1, watchdog).orElseThrow()).contains("event loop");
  }
}
