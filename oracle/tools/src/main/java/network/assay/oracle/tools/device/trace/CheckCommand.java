package network.assay.oracle.tools.device.trace;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.support.PrintableText;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/** {@code assay device check}. */
@Command(
    name = "check",
    description = {
      "Score a recorded trace offline with the rules of a device class.",
      "The trace is a CSV file or a GPU tool's output, and may hold several devices. Columns, units "
          + "and time formats are detected, and the output lists what was assumed."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The trace was scored, whatever was flagged.",
      "2:The arguments are invalid.",
      "3:The class file or the trace cannot be read."
    })
public final class CheckCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--class",
      required = true,
      paramLabel = "FILE|NAME",
      description =
          "A class file, or gpu, weather, solar, vehicle, hotspot, bandwidth, storage, dashcam "
              + "or labelling.")
  private String className = "";

  @Parameters(paramLabel = "TRACE", description = "The trace file, or - for standard input.")
  private String file = "";

  @Option(
      names = "--map",
      paramLabel = "COLUMN=NAME",
      description =
          "Rename a column, given by its heading or its number from 1. NAME is a field with an "
              + "optional unit, as in \"power [kW]\", or time, device or ignore.")
  private Map<String, String> renames = new LinkedHashMap<>();

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The zone of times that state none, such as Europe/Berlin. Default: UTC.")
  private String zone = "UTC";

  @Option(names = "--json", description = "Print the result as JSON, with every deduction.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    DeviceClass deviceClass = UserFiles.deviceClass(className);
    ZoneId zoneId = zoneId();
    byte[] bytes =
        file.equals("-")
            ? UserFiles.read(System.in, "Standard input", TraceReader.BYTES_MAX)
            : UserFiles.read(Path.of(file), TraceReader.BYTES_MAX);
    CheckReport report =
        CheckReport.of(deviceClass, TraceReader.read(bytes, file, deviceClass, zoneId, renames));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      JsonMapper mapper =
          JsonMapper.builder().enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN).build();
      out.println(mapper.writeValueAsString(report));
    } else {
      report.text().forEach(line -> out.println(PrintableText.ofProse(line, " ", "")));
    }
    out.flush();
    return 0;
  }

  private ZoneId zoneId() {
    try {
      return ZoneId.of(zone);
    } catch (DateTimeException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "Unknown zone " + zone + ". Use a name like Europe/Berlin, or +02:00.",
          e);
    }
  }
}
