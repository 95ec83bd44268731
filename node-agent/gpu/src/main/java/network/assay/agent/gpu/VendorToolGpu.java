package network.assay.agent.gpu;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import network.assay.agent.execute.Gpu;
import network.assay.agent.gpu.GpuDiscovery.Said;
import network.assay.agent.gpu.GpuDiscovery.Vendor;
import network.assay.contracts.protocol.TelemetrySample;

/**
 * Reads GPUs by running the vendor's command-line tool for each reading. This is slower than a
 * library, but the tool is installed with the driver.
 */
final class VendorToolGpu implements Gpu {
  private static final int PRINTED_BYTES_MAX = 1 << 20;
  private static final int TIMEOUT_S = 10;

  interface Run {
    String of(List<String> command) throws IOException;
  }

  private final Vendor vendor;
  private final Run run;
  private final List<Said> first;

  private VendorToolGpu(Vendor vendor, Run run, List<Said> first) {
    this.vendor = vendor;
    this.run = run;
    this.first = first;
  }

  static Gpu open(Vendor vendor, Run run) {
    String program = vendor.command().getFirst();
    try {
      List<Said> cards = vendor.read(run.of(vendor.command()));
      return cards.isEmpty()
          ? new NoGpu(program + " reports no GPU")
          : new VendorToolGpu(vendor, run, cards);
    } catch (IOException e) {
      return new NoGpu(program + " is not on this machine, or failed");
    } catch (IllegalArgumentException e) {
      return new NoGpu(program + ": " + e.getMessage());
    }
  }

  static String run(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (InputStream out = process.getInputStream()) {
      process.getOutputStream().close();
      Thread.ofVirtual().start(() -> endIn(process));
      byte[] printed = out.readNBytes(PRINTED_BYTES_MAX);
      if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IOException(command.getFirst() + " failed");
      }
      return new String(printed, StandardCharsets.UTF_8);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      process.destroyForcibly();
    }
  }

  /** Kills the process after the timeout, so that a hung driver cannot block the agent. */
  private static void endIn(Process process) {
    try {
      if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reads the GPUs found at startup. A GPU that does not respond gets unknown values. */
  @Override
  public List<TelemetrySample.Gpu> read() {
    List<Said> now;
    try {
      now = vendor.read(run.of(vendor.command()));
    } catch (IOException | IllegalArgumentException e) {
      now = List.of();
    }
    List<Said> said = now;
    return first.stream()
        .map(Said::reading)
        .map(card ->
            said.stream()
                .map(Said::reading)
                .filter(reading -> reading.uuidHash().equals(card.uuidHash()))
                .findFirst()
                .orElseGet(() -> Readings.unknown(card.uuidHash())))
        .toList();
  }

  @Override
  public List<Card> cards() {
    return first.stream().map(Said::card).toList();
  }

  @Override
  public String driverVersion() {
    return first.getFirst().driver();
  }

  @Override
  public String describe() {
    return first.size()
        + " GPU(s) through "
        + vendor.command().getFirst()
        + ": "
        + String.join(", ", first.stream().map(said -> said.card().name()).toList());
  }
}
