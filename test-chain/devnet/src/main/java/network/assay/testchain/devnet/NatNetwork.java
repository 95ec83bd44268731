package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Keccak;
import tools.jackson.databind.json.JsonMapper;

/**
 * Network namespaces with no route beyond them: a public server, two NAT routers, and providers'
 * hosts behind those. The first host has one router, and all further ones share the other.
 */
public final class NatNetwork implements AutoCloseable {
  /** The public server's address. It is public only in form, and never leaves these namespaces. */
  public static final String SERVER = "11.0.0.2";

  private static final Path NAMESPACES = Path.of("/run/netns");
  private static final int ROUTERS = 2;

  /** Like a home router, it lets nothing in that was not asked for. */
  private static final String NAT =
      """
      table ip router {
        chain out { type nat hook postrouting priority 100; oifname wan masquerade; }
        chain in { type filter hook input priority 0; iifname wan drop; }
        chain through { type filter hook forward priority 0; }
      }\
      """;

  private final String prefix;

  /** The namespaces' names follow from the folder, so that another process can remove them. */
  public NatNetwork(Path folder) {
    String path = folder.toAbsolutePath().normalize().toString();
    this.prefix = "assay-" + Keccak.hashUtf8(path).hex().substring(2, 10) + "-";
  }

  public void create(int hosts) {
    close();
    add("server");
    addBridge("server", SERVER);
    for (int router = 0; router < ROUTERS; router++) {
      String name = "router" + router;
      add(name);
      addBridge(name, routerAddress(router));
      plug(name, "wan", "11.0.0." + (10 + router), "server");
      run(in(name, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward"));
      run(in(name, "nft", NAT));
    }
    for (int host = 0; host < hosts; host++) {
      String name = "host" + host;
      add(name);
      plug(name, "eth0", hostAddress(host), "router" + routerOf(host));
      ip(name, "route add default via " + routerAddress(routerOf(host)));
    }
  }

  private static int routerOf(int host) {
    return Math.min(host, ROUTERS - 1);
  }

  private static String routerAddress(int router) {
    return "192.168." + router + ".1";
  }

  /** A host's address in its private network. */
  public static String hostAddress(int host) {
    return "192.168." + routerOf(host) + "." + (10 + host);
  }

  private void add(String name) {
    run(List.of("ip", "netns", "add", prefix + name));
    ip(name, "link set lo up");
  }

  private void addBridge(String name, String address) {
    ip(name, "link add lan type bridge");
    ip(name, "address add " + address + "/24 dev lan");
    ip(name, "link set lan up");
  }

  private void plug(String name, String device, String address, String into) {
    ip(name, "link add %s type veth peer name %s netns %s".formatted(device, name, prefix + into));
    ip(into, "link set " + name + " master lan up");
    ip(name, "address add " + address + "/24 dev " + device);
    ip(name, "link set " + device + " up");
  }

  /** From now on, hosts reach only the public server. */
  public void blockDirectTraffic() {
    for (int router = 0; router < ROUTERS; router++) {
      String rule = "add rule ip router through oifname wan ip daddr != " + SERVER + " drop";
      run(in("router" + router, "nft", rule));
    }
  }

  /** Pulls a host's cable at its router, or plugs it in again. */
  public void setConnected(int host, boolean isConnected) {
    ip("router" + routerOf(host), "link set host" + host + (isConnected ? " up" : " down"));
  }

  /** What the public server has sent so far. */
  public long serverSentBytes() {
    String link = run(List.of("ip", "-n", prefix + "server", "-s", "-json", "link", "show", "lan"));
    return JsonMapper.shared().readTree(link).at("/0/stats64/tx/bytes").asLong();
  }

  public Path server() {
    return NAMESPACES.resolve(prefix + "server");
  }

  public Path host(int number) {
    return NAMESPACES.resolve(prefix + "host" + number);
  }

  /** The same command in a namespace. */
  public static List<String> in(Path namespace, String... command) {
    return Stream.concat(Stream.of("nsenter", "--net=" + namespace), Stream.of(command)).toList();
  }

  private List<String> in(String name, String... command) {
    return in(NAMESPACES.resolve(prefix + name), command);
  }

  private void ip(String name, String words) {
    run(List.of(("ip -n " + prefix + name + " " + words).split(" ", -1)));
  }

  /** Returns the command's output, or throws unless it succeeds. */
  public static String run(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new DevnetException(String.join(" ", command) + " failed: " + output);
      }
      return output;
    } catch (IOException e) {
      throw new DevnetException("Cannot run " + command.getFirst() + ".", e);
    }
  }

  @Override
  public void close() {
    String[] names = NAMESPACES.toFile().list((_, name) -> name.startsWith(prefix));
    for (String name : names == null ? new String[0] : names) {
      run(List.of("ip", "netns", "delete", name));
    }
  }
}
