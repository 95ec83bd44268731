package network.assay.oracle.node.measure;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.internal.TrafficLimits;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.report.measure.HourTally;
import network.assay.oracle.report.measure.RoundTimes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** Starts rounds of tests at random times, and records their results. */
public final class Measurer implements SchedulingConfigurer {
  private static final Logger LOG = LoggerFactory.getLogger(Measurer.class);

  /** After a start, devices get this long to connect again before a round counts them as absent. */
  private static final long GRACE_MS = 60_000;

  private static final long TRANSFER_MIN_MS = 250;

  private final MeasuredChain chain;
  private final ConnectedDevices devices;
  private final Tallies tallies;
  private final long linkKbit;
  private final RoundTimes times = new RoundTimes(new SecureRandom());
  private final AtomicInteger runningEchoes = new AtomicInteger();
  private final AtomicInteger runningTransfers = new AtomicInteger();
  private volatile List<HourTally.Echoes> lastEchoes = List.of();
  private volatile boolean stopping;

  public Measurer(MeasuredChain chain, ConnectedDevices devices, Tallies tallies, int linkMbit) {
    this.chain = chain;
    this.devices = devices;
    this.tallies = tallies;
    this.linkKbit = 1_000L * linkMbit;
  }

  @Override
  public void configureTasks(ScheduledTaskRegistrar tasks) {
    Schedule schedule = chain.schedule();
    // Short schedules have as many rounds in each of their hours.
    Duration tick =
        Duration.ofMillis(RoundTimes.TICK_MS)
            .multipliedBy(schedule.hourS())
            .dividedBy(Schedule.DEFAULT.hourS());
    Duration grace = Duration.ofMillis(schedule.scaleMs(GRACE_MS));
    tasks.addFixedDelayTask(new FixedDelayTask(() -> attempt(this::tick), tick, grace));
    tasks.addFixedDelayTask(
        () -> attempt(() -> devices.all().forEach(devices::readmit)),
        Duration.ofSeconds(schedule.slotS()));
  }

  private void tick() {
    HourTally tally = tallies.of(chain.hour());
    if (times.startsEchoes(tally.echoRounds() + runningEchoes.get())) {
      start(runningEchoes, this::echoRound);
    }
    if (runningTransfers.get() == 0
        && times.startsTransfers(tally.transferRounds(), () -> hasNewDevice(tally))) {
      start(runningTransfers, this::transferRound);
    }
  }

  private boolean hasNewDevice(HourTally tally) {
    Map<Address, HourTally.Rates> known = tally.ratesByDevice();
    return devices.all().stream()
        .anyMatch(link -> link.admitted().hasTransfers() && !known.containsKey(link.device()));
  }

  /** A round has its own thread, so that a device that stalls cannot delay the next draw. */
  private static void start(AtomicInteger running, Runnable round) {
    running.incrementAndGet();
    Thread.startVirtualThread(() -> {
      try {
        attempt(round);
      } finally {
        running.decrementAndGet();
      }
    });
  }

  private static void attempt(Runnable work) {
    try {
      work.run();
    } catch (ChainException | RpcException e) {
      LOG.debug("Measurements wait for the chain: {}", e.getMessage());
    } catch (RuntimeException e) {
      LOG.warn("A round of measurements failed: {}", e.getMessage());
    }
  }

  public void echoRound() {
    long hour = chain.hour();
    List<HourTally.Echoes> answers = new EchoRound(chain, devices).run();
    lastEchoes = answers;
    record(hour, tally -> tally.withEchoRound(answers));
  }

  public void transferRound() {
    if (devices.count() > 0) {
      record(chain.hour(), HourTally::withTransferStarted);
    }
    long durationMs =
        Math.clamp(
            chain.schedule().scaleMs(TrafficLimits.TRANSFER_MS),
            TRANSFER_MIN_MS,
            TrafficLimits.TRANSFER_MS);
    Map<Address, HourTally.Rates> earlier = tallies.of(chain.hour()).ratesByDevice();
    List<HourTally.Rates> rates = new TransferRound(devices, earlier, linkKbit, durationMs).run();
    record(chain.hour(), tally -> tally.withRates(rates));
  }

  /** A round that this oracle's own shutdown cuts short must not count against the devices. */
  private void record(long hour, UnaryOperator<HourTally> result) {
    if (!stopping) {
      tallies.update(hour, result);
    }
  }

  void withheld(Address holder, long file) {
    record(chain.hour(), tally -> tally.withFileWithheld(holder, file));
  }

  /** The devices that opened this file in the latest round. */
  List<Address> holders(long file) {
    return lastEchoes.stream()
        .filter(each -> each.files().contains(file))
        .map(HourTally.Echoes::device)
        .toList();
  }

  @EventListener(ContextClosedEvent.class)
  public void stop() {
    stopping = true;
    devices.close();
  }
}
