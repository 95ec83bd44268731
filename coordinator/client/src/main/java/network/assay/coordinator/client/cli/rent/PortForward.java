package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.coordinator.client.ConsumerException;

/** A port of a rented machine that ssh makes available on this one. */
record PortForward(int local, int remote) {
  static final String HELP =
      "Forward this port of the machine to localhost until Ctrl-C, such as 8888 or 8080:80.";

  private static final Pattern FORM = Pattern.compile("(?:([0-9]{1,5}):)?([0-9]{1,5})");
  private static final int PORT_MAX = 65_535;

  /** Reads {@code [LOCAL:]PORT}, and refuses a local port that is taken. */
  static PortForward free(String text) {
    Matcher parts = FORM.matcher(text);
    int remote = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
    int local = remote > 0 && parts.group(1) != null ? Integer.parseInt(parts.group(1)) : remote;
    if (Math.min(local, remote) < 1 || Math.max(local, remote) > PORT_MAX) {
      throw new ConsumerException(
          "MISSING_OPTION", "--port takes PORT or LOCAL:PORT, each from 1 to 65535.");
    }
    try (ServerSocket _ = new ServerSocket(local, 1, InetAddress.getLoopbackAddress())) {
      return new PortForward(local, remote);
    } catch (IOException e) {
      throw new ConsumerException(
          "PORT_IN_USE",
          "Port %d is not available on this computer. Choose another with --port LOCAL:%d."
              .formatted(local, remote),
          e);
    }
  }

  String sshOption() {
    return "-L%d:localhost:%d".formatted(local, remote);
  }
}
