package network.assay.agent.runtime.container.volume;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures a volume's files, so that a renter learns in time that they may not be saved. */
record VolumeGauge(RunFolder folder) {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeGauge.class);
  private static final Duration PAUSE_MIN = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** A volume of very many files is measured less often, so that it takes little of a core. */
  private static final int PAUSE_FACTOR = 20;

  /** Returns when the thread is interrupted. */
  void repeat() {
    try {
      while (true) {
        long startNs = System.nanoTime();
        measure();
        long pauseNs = PAUSE_FACTOR * (System.nanoTime() - startNs);
        TimeUnit.NANOSECONDS.sleep(Math.max(PAUSE_MIN.toNanos(), pauseNs));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** du counts no holes and follows no links. It prints a sum even if files vanish meanwhile. */
  private void measure() throws InterruptedException {
    try {
      List<String> du = List.of("du", "-sxk", folder.volumes().toString());
      String kib = Commands.run(Map.of(), TIMEOUT, du).out().split("\\s", 2)[0];
      if (kib.matches("[0-9]{1,15}")) {
        AtomicWriter.STATE.write(folder.volumeBytes(), Long.toString(Long.parseLong(kib) << 10));
      }
    } catch (SandboxException | IOException e) {
      LOG.debug("The volume of run {} was not measured: {}", folder.run(), e.getMessage());
    }
  }
}
