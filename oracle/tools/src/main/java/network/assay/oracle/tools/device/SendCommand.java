package network.assay.oracle.tools.device;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongFunction;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.telemetry.BatchSender;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.contracts.service.telemetry.ChainClock;
import network.assay.oracle.tools.device.mqtt.MqttTransport;
import network.assay.oracle.tools.device.source.FileSource;
import network.assay.oracle.tools.device.source.ReadingSource;
import network.assay.oracle.tools.device.source.ReplaySource;
import network.assay.oracle.tools.device.source.StreamSource;
import network.assay.oracle.tools.device.source.TraceParser;
import network.assay.oracle.tools.device.trace.UserFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay device send}. In a test or a demo, interrupting its thread stops it. */
@Command(
    name = "send",
    description = {
      "Sign a device's readings and send them to the oracles, one batch for each five-minute slot.",
      "It reads the same formats as assay device check. Oracles accept a "
          + "slot until five minutes after its end, so older readings are not sent."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Every batch was delivered.",
      "1:A batch was not delivered, or the network is unreachable.",
      "3:The input or the device's folder is unusable."
    })
final class SendCommand implements Callable<Integer> {
  private static final String STANDARD_INPUT = "-";
  private static final int STREAM_SLOTS_KEPT = 3;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "The readings. Default, or -: standard input.")
  private String input = STANDARD_INPUT;

  @Option(names = "--follow", description = "Keep sending while a logger appends to the file.")
  private boolean follow;

  @Option(
      names = "--replay",
      description = "Send a recorded trace as if it began now. Only on a test network.")
  private boolean replay;

  @Option(names = "--batches", paramLabel = "N", description = "Stop after this many batches.")
  private long batchesMax = Long.MAX_VALUE;

  @Option(
      names = "--select",
      paramLabel = "NAME",
      description = "The device to send, if the input has several.")
  private @Nullable String selected;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "For times without one, such as UTC or Europe/Paris. Default: this machine's.")
  private @Nullable String zoneName;

  @Option(
      names = "--map",
      paramLabel = "COLUMN=NAME",
      description = "Rename a column, as in assay device check. COLUMN=ignore keeps it private.")
  private Map<String, String> renames = new LinkedHashMap<>();

  @Option(
      names = "--mqtt",
      paramLabel = "URL",
      description = "Send through a broker with a bridge: " + BridgeCommand.BROKER_HELP)
  private @Nullable URI broker;

  @Mixin private DeviceFolder folder = new DeviceFolder();

  @Option(names = "--json", description = "Print one JSON object for each batch.")
  private boolean json;

  private int delivered;
  private int failed;

  record Sent(long slot, long hour, long fromS, boolean delivered, int oracles, String detail) {}

  @Override
  public Integer call() throws IOException {
    DeviceFolder.Settings settings = folder.settings();
    requireSensible(settings.network().deployment());
    UserFiles.requireReadings(folder.deviceClass());
    TraceParser parser =
        new TraceParser(zone(), renames, settings.refuseDoubts().orElse(false), this::note);
    Schedule schedule = settings.schedule();
    ChainClock clock = new ChainClock();
    BatchSender sender =
        new BatchSender(schedule, settings.domain(), folder.key(), folder.path(), clock);
    try (BatchTransport transport = transport(settings)) {
      LongFunction<DeviceClass> classes = classes();
      clock.observe(transport.beacon().timeS());
      ReadingSource source = source(schedule, clock, parser);
      Payloads payloads = new Payloads(Optional.ofNullable(selected));
      new SendLoop(schedule, clock, sender, transport, classes, source, payloads, this::note)
          .run(batchesMax, outcome -> print(schedule, outcome));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return failed == 0 && delivered > 0 ? 0 : 1;
  }

  private void requireSensible(Deployment deployment) {
    if (batchesMax < 1) {
      throw new ConfigProblem("--batches must be at least 1.");
    }
    if (replay && (follow || input.equals(STANDARD_INPUT))) {
      throw new ConfigProblem("--replay needs a complete file, without --follow.");
    }
    if (replay && !deployment.hasTestToken()) {
      throw new ConfigProblem("--replay works only on a network that pays in test dollars.");
    }
  }

  private ZoneId zone() {
    try {
      return zoneName == null ? ZoneId.systemDefault() : ZoneId.of(zoneName);
    } catch (DateTimeException e) {
      throw new ConfigProblem("--zone must be such as UTC, +02:00 or Europe/Paris.", e);
    }
  }

  private BatchTransport transport(DeviceFolder.Settings settings) throws IOException {
    return broker == null
        ? new FollowingTransport(folder.follow(settings.rpc(), this::note))
        : MqttTransport.connect(BridgeCommand.broker(broker), settings.device());
  }

  /** A device behind a broker may have no way to the chain. */
  private LongFunction<DeviceClass> classes() throws IOException {
    DeviceClass saved = folder.deviceClass();
    return broker == null ? new CurrentClass(folder, this::note) : _ -> saved;
  }

  private ReadingSource source(Schedule schedule, ChainClock clock, TraceParser parser) {
    if (input.equals(STANDARD_INPUT)) {
      note("Reading standard input.");
      long keptMs = STREAM_SLOTS_KEPT * schedule.slotS() * 1_000;
      return StreamSource.start(System.in, parser, clock::nowMs, keptMs);
    }
    ReadingSource file = new FileSource(Path.of(input), parser, follow);
    long startS = schedule.slotStartS(schedule.slotAt(clock.nowMs() / 1_000));
    return replay ? new ReplaySource(file, schedule, startS * 1_000) : file;
  }

  private void print(Schedule schedule, BatchSender.Outcome outcome) {
    delivered += outcome.delivered() ? 1 : 0;
    failed += outcome.delivered() ? 0 : 1;
    long slot = outcome.slot();
    long fromS = schedule.slotStartS(slot);
    Sent sent =
        new Sent(
            slot,
            schedule.hourOf(slot),
            fromS,
            outcome.delivered(),
            outcome.accepted(),
            outcome.detail());
    String text =
        "%s  %s. %s"
            .formatted(
                Instant.ofEpochSecond(fromS),
                sent.delivered() ? "Delivered" : "Not delivered",
                sent.detail());
    spec.commandLine().getOut().println(json ? Json.write(sent) : text);
  }

  private void note(String line) {
    spec.commandLine().getErr().println(line);
  }
}
