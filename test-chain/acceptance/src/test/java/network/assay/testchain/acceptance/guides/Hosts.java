package network.assay.testchain.acceptance.guides;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Network namespaces on one bridge, with no interface to this machine's network. They reach the
 * chain through a Unix socket.
 */
final class Hosts implements AutoCloseable {
  private static final int FIRST_RPC_PORT = 8545;

  private final Path folder;
  private final Path launcher;
  private final List<Terminal> terminals = new ArrayList<>();
  private final List<String> rpc = new ArrayList<>();
  private final Terminal outside;
  private final Terminal bridge;

  Hosts(Path folder, Path launcher) throws IOException {
    this.folder = folder;
    this.launcher = launcher;
    outside = terminal("outside");
    bridge = terminal("bridge").inside("/proc/" + namespace() + "/ns/net");
  }

  void connect(List<URI> endpoints) throws IOException, InterruptedException {
    bridge.run(
        "ip link add br0 type bridge && ip address add 10.77.0.1/24 dev br0 && ip link set br0 up");
    for (URI endpoint : endpoints) {
      String socket = "unix:" + folder.resolve("rpc" + rpc.size());
      String address = "10.77.0.1:" + (FIRST_RPC_PORT + rpc.size());
      relay(outside, socket, endpoint.getAuthority());
      relay(bridge, address, socket + ":");
      rpc.add("http://" + address);
    }
  }

  /** The URLs under which the hosts reach the chain's endpoints. */
  List<String> rpc() {
    return rpc;
  }

  /** A shell on a new host, whose address is in {@code ADDRESS}. */
  Terminal add(String name) throws IOException, InterruptedException {
    String pid = namespace();
    int number = terminals.size();
    Terminal host =
        terminal(name).inside("/proc/" + pid + "/ns/net").set("ADDRESS", "10.77.0." + number);
    bridge.run(
        "ip link add v%1$d type veth peer name eth0 netns %2$s && ip link set v%1$d master br0 up"
            .formatted(number, pid));
    host.run("ip link set lo up && ip address add $ADDRESS/24 dev eth0 && ip link set eth0 up");
    return host;
  }

  /** Returns the process that holds a new namespace. */
  private String namespace() throws IOException {
    return GuidesTest.find(
        "([0-9]+)",
        outside.start("unshare --net sh -c 'echo $$ holds it; exec sleep 7200'", "holds it"));
  }

  private Terminal terminal(String name) throws IOException {
    terminals.add(new Terminal(folder.resolve(name), launcher).set("no_proxy", "*"));
    return terminals.getLast();
  }

  private static void relay(Terminal host, String from, String to) throws IOException {
    Files.writeString(
        host.file("nginx.conf"),
        """
        daemon off; user root; pid nginx.pid; error_log stderr notice; events {}
        http { access_log off; client_body_buffer_size 1m; proxy_buffering off;
          server { listen %s; location / { proxy_pass http://%s; } } }
        """
            .formatted(from, to));
    host.start("nginx -p \"$PWD\" -c nginx.conf", "start worker process");
  }

  @Override
  public void close() {
    terminals.reversed().forEach(Terminal::close);
  }
}
