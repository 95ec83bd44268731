package network.assay.oracle.models.llama;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the port and the devices in use from the log of a starting llama-server. */
final class StartupLog implements Consumer<String> {
  private static final Pattern LISTENING =
      Pattern.compile("listening on http://127\\.0\\.0\\.1:(\\d{1,5})");
  private static final Pattern DEVICE = Pattern.compile("using device \\S+ \\((.+)\\) \\(.*\\) - ");
  private static final Pattern OFFLOADED = Pattern.compile("offloaded (\\d+)/(\\d+) layers to GPU");

  private final CompletableFuture<Integer> port = new CompletableFuture<>();
  private final Set<String> devices = new ConcurrentSkipListSet<>();
  private volatile boolean allLayersOffloaded;

  @Override
  public void accept(String line) {
    if (port.isDone()) {
      return;
    }
    Matcher device = DEVICE.matcher(line);
    if (device.find()) {
      devices.add(device.group(1));
    }
    Matcher offloaded = OFFLOADED.matcher(line);
    if (offloaded.find()) {
      allLayersOffloaded = offloaded.group(1).equals(offloaded.group(2));
    }
    Matcher listening = LISTENING.matcher(line);
    if (listening.find()) {
      port.complete(Integer.parseInt(listening.group(1)));
    }
  }

  /** Completes when the model is loaded. */
  CompletableFuture<Integer> port() {
    return port;
  }

  /** A GPU is named only if it holds every layer. */
  String hardware() {
    return allLayersOffloaded && !devices.isEmpty() ? String.join(", ", devices) : "CPU";
  }
}
