package network.assay.agent.app;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.service.DiskHealth;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Stops sales while the agent shuts down, or could not store its work, or pay the gas to claim it.
 */
final class SalesGate {
  /** A full disk would be noticed only after an answer has been streamed. */
  private static final long FREE_MIB_MIN = 16;

  private static final Logger LOG = LoggerFactory.getLogger(SalesGate.class);

  /** The commit and the release of one more window. */
  private static final int NEXT_CLAIM_CALLS = 2;

  private static final int JOBS_PER_CALL = 2;

  private final Supplier<Optional<GasOutlook>> account;
  private final Path dataFolder;
  private final int reservedCalls;
  private volatile LongUnaryOperator claimsGas = _ -> 0;
  private volatile Optional<String> obstacle = Optional.empty();
  private volatile boolean stopping;

  SalesGate(Supplier<Optional<GasOutlook>> account, Path dataFolder, int jobsMax) {
    this.account = account;
    this.dataFolder = dataFolder;
    this.reservedCalls = NEXT_CLAIM_CALLS + Math.ceilDiv(jobsMax, JOBS_PER_CALL);
    refresh();
  }

  /** Also reserves the gas of open claims, which is a function of the gas of a typical call. */
  void reserve(LongUnaryOperator gas) {
    claimsGas = gas;
  }

  @Scheduled(fixedDelay = 2, timeUnit = TimeUnit.SECONDS)
  void refresh() {
    Optional<String> found =
        gas()
            .filter(GasOutlook::isShort)
            .map(gas -> "The gas balance cannot pay for further claims. " + gas.advice())
            .or(this::diskObstacle)
            .map(why -> "Sales are paused. " + why);
    if (found.isPresent() != obstacle.isPresent()) {
      found.ifPresentOrElse(LOG::warn, () -> LOG.info("There is enough gas and disk space again."));
    }
    obstacle = found;
  }

  private Optional<String> diskObstacle() {
    boolean hasRoom = (dataFolder.toFile().getUsableSpace() >> 20) >= FREE_MIB_MIN;
    return hasRoom && new DiskHealth(dataFolder).canWrite()
        ? Optional.empty()
        : Optional.of(
            "The data folder has less than " + FREE_MIB_MIN + " MiB free, or cannot be written.");
  }

  void closeForShutdown() {
    stopping = true;
  }

  Optional<String> obstacle() {
    return stopping ? Optional.of("The agent is stopping.") : obstacle;
  }

  /** The reserve counts as pending, so the warning and the top-up refer to the stop of sales. */
  Optional<GasOutlook> gas() {
    return account
        .get()
        .map(gas ->
            gas.reserving(reservedCalls * gas.callGas() + claimsGas.applyAsLong(gas.callGas())));
  }
}
