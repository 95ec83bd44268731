package network.assay.testchain.devnet;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.oracle.tools.OracleToolsCommand;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A simulated weather station and its owner, who uses the commands that a real owner would. */
record WeatherStation(Devnet devnet, String name, IntToDoubleFunction celsiusOfReading) {
  private static final int READINGS = 2_000;
  private static final long PERIOD_S = 300;

  Address owner() {
    return devnet.layout().key(wallet()).address();
  }

  /** Registers the station, and returns its address. */
  Address register() {
    JsonNode registered =
        asOwner("device", "init", "--class", "weather", "--dir", folder().toString());
    return Address.fromHex(registered.path("device").asString());
  }

  /** Sends readings until the thread is interrupted. */
  void send() {
    Path file = folder().resolve("readings.csv");
    try (Writer log = Files.newBufferedWriter(folder().resolve("send.log"))) {
      Files.writeString(file, readings());
      PrintWriter out = new PrintWriter(log, true);
      var _ =
          OracleToolsCommand.execute(
              out,
              out,
              "device",
              "send",
              "--dir",
              folder().toString(),
              "--replay",
              file.toString());
    } catch (IOException e) {
      throw new DevnetException("Cannot write to " + folder() + ".", e);
    }
  }

  private String readings() {
    StringBuilder csv = new StringBuilder("time,temperature (°C)\n");
    for (int i = 0; i < READINGS; i++) {
      Instant time = Instant.parse("2026-01-01T00:00:00Z").plusSeconds(i * PERIOD_S);
      csv.append(String.format(Locale.ROOT, "%s,%.3f\n", time, celsiusOfReading.applyAsDouble(i)));
    }
    return csv.toString();
  }

  /** Runs a command with the owner's wallet, and returns its JSON result. */
  JsonNode asOwner(String... words) {
    Stream<String> options =
        Stream.of(
            "--json",
            "--network=" + devnet.layout().description(),
            "--key=" + devnet.layout().keyFile(wallet()),
            "--state=" + folder().resolve("wallet"));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] line = Stream.concat(Stream.of(words), options).toArray(String[]::new);
    if (OracleToolsCommand.execute(new PrintWriter(out, true), new PrintWriter(err, true), line)
        != 0) {
      throw new DevnetException("assay " + String.join(" ", words) + " failed: " + err + out);
    }
    return JsonMapper.shared().readTree(out.toString());
  }

  private String wallet() {
    return "station-" + name;
  }

  private Path folder() {
    return devnet.layout().folder().resolve("stations").resolve(name);
  }
}
