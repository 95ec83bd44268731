package network.assay.agent.app.check;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.app.host.LocalServer;
import network.assay.contracts.service.preflight.Finding;

/** Finds in the kernel's socket tables where a model server listens. It opens no connection. */
public final class ListenCheck {
  private static final String LISTENING = "0A";

  private ListenCheck() {}

  public static Finding run(String serverUrl) {
    return run(serverUrl, Path.of("/proc/net"));
  }

  static Finding run(String serverUrl, Path tables) {
    String check = "server " + serverUrl;
    try {
      URL url = URI.create(serverUrl).toURL();
      InetAddress host = InetAddress.getByName(url.getHost());
      if (!LocalServer.isThisMachine(host)) {
        return Finding.look(
            check,
            "it runs on another machine",
            "give it an API key, and let only this machine reach it");
      }
      return judge(
          check, listeners(tables, url.getPort() < 0 ? url.getDefaultPort() : url.getPort()));
    } catch (IOException | IllegalArgumentException e) {
      return Finding.look(
          check,
          "its addresses are unknown: " + e,
          "check the URL, and that the server listens only on loopback");
    }
  }

  private static Finding judge(String check, List<InetAddress> listeners) {
    if (listeners.isEmpty()) {
      return Finding.look(
          check, "nothing on this machine listens on its port", "start it with --host 127.0.0.1");
    }
    // The machine's own addresses stay out of the report.
    return listeners.stream().allMatch(InetAddress::isLoopbackAddress)
        ? Finding.good(check, "it listens only on loopback")
        : Finding.look(
            check,
            "it listens beyond loopback, so others may be able to use your GPU",
            "restart it with --host 127.0.0.1");
  }

  private static List<InetAddress> listeners(Path tables, int port) throws IOException {
    List<String> rows = new ArrayList<>(Files.readAllLines(tables.resolve("tcp")));
    if (Files.exists(tables.resolve("tcp6"))) {
      rows.addAll(Files.readAllLines(tables.resolve("tcp6")));
    }
    Pattern listener =
        Pattern.compile("\\s*\\d+: (\\p{XDigit}+):%04X \\S+ %s ".formatted(port, LISTENING));
    List<InetAddress> found = new ArrayList<>();
    for (String row : rows) {
      Matcher match = listener.matcher(row);
      if (match.lookingAt()) {
        found.add(address(match.group(1)));
      }
    }
    return found;
  }

  /** The kernel prints each 32-bit word in the processor's byte order. */
  private static InetAddress address(String hex) throws IOException {
    byte[] bytes = new byte[hex.length() / 2];
    ByteBuffer words = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    for (int at = 0; at < hex.length(); at += 8) {
      words.putInt(HexFormat.fromHexDigits(hex, at, at + 8));
    }
    return InetAddress.getByAddress(bytes);
  }
}
