package network.assay.agent.gpu;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;

/**
 * Reads the switches through NVIDIA's library NSCQ, in a Python process. The library passes a
 * report of 8 KiB to its callback by value, which is more than Java's foreign-function interface
 * takes.
 *
 * @param library its name or path
 */
record Nscq(String library) implements Switches {
  static final Nscq DRIVERS = new Nscq("libnvidia-nscq.so.2");

  private static final long TIMEOUT_S = 60;
  private static final int OUTPUT_BYTES_MAX = 1 << 18;
  private static final int PROBLEM_CHARS_MAX = 300;

  /** NSCQ_DEVICE_TNVL_MODE_LOCKED: the host can no longer change the switch's routes. */
  private static final String LOCKED = "3";

  /** A switch's mode, its report and its certificates. */
  private static final Pattern LINE = Pattern.compile("(-?\\d+) (\\p{XDigit}+) (\\p{XDigit}+)");

  @Override
  public List<DeviceReports.Report> reports(Bytes32 nonce) throws PortException {
    List<DeviceReports.Report> reports = new ArrayList<>();
    for (String line : run(nonce).lines().toList()) {
      Matcher fields = LINE.matcher(line);
      if (!fields.matches()) {
        continue;
      }
      if (!fields.group(1).equals(LOCKED)) {
        throw new PortException(
            "Switch %d is not locked in the protected PCIe mode (its mode is %s). Set that mode for all switches, and reboot."
                .formatted(reports.size(), fields.group(1)));
      }
      HexFormat hex = HexFormat.of();
      reports.add(
          new DeviceReports.Report(hex.parseHex(fields.group(2)), hex.parseHex(fields.group(3))));
    }
    if (reports.isEmpty()) {
      throw new PortException(
          "The GPUs are in the protected PCIe mode, but no switch is visible. Give the VM the whole board.");
    }
    return reports;
  }

  private String run(Bytes32 nonce) throws PortException {
    try {
      // Isolated, so that no variable and no installed package can change what runs.
      Process process =
          new ProcessBuilder("python3", "-I", "-S", "-c", script(), library, nonce.hex())
              .redirectErrorStream(true)
              .start();
      return outputOf(process);
    } catch (IOException e) {
      throw new PortException("The switches cannot be read: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new PortException("Reading the switches was interrupted.", e);
    }
  }

  private static String outputOf(Process process) throws IOException, InterruptedException {
    CompletableFuture.delayedExecutor(TIMEOUT_S, TimeUnit.SECONDS)
        .execute(process::destroyForcibly);
    String output = new String(process.getInputStream().readNBytes(OUTPUT_BYTES_MAX), UTF_8);
    if (process.waitFor() != 0) {
      String last = output.lines().reduce("no answer within a minute", (_, line) -> line);
      throw new IOException(last.substring(0, Math.min(last.length(), PROBLEM_CHARS_MAX)));
    }
    return output;
  }

  private static String script() throws IOException {
    try (InputStream in = Objects.requireNonNull(Nscq.class.getResourceAsStream("switches.py"))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
