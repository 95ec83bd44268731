package network.assay.coordinator.app.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.NebulaConfig;
import network.assay.contracts.protocol.cluster.internal.Pem;
import network.assay.contracts.service.ConfigProblem;
import network.assay.coordinator.app.process.ChildProcesses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all relays share on this host: their key, their folder and their firewall. */
public final class RelayHost implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RelayHost.class);

  /**
   * A relay only answers, so that no node can aim it at another host. The kernel limits what each
   * port sends, and only a node with a certificate can make a relay send more than a few bytes.
   */
  @SuppressWarnings("InlineFormatString") // It is longer than the method that uses it.
  private static final String RULES =
      """
      table inet %1$s
      delete table inet %1$s
      table inet %1$s {
        set rates { type inet_service; flags dynamic; size 1024; }
        chain output {
          type filter hook output priority 0; policy accept;
          udp sport %2$s ct direction original drop
          udp sport %2$s update @rates { udp sport limit rate over %3$d bytes/second } drop
        }
      }
      """;

  private final ClustersConfig config;
  private final Path folder;
  private final String privateKey;
  private final String publicKey;

  public RelayHost(ClustersConfig config, Path dataFolder) throws IOException {
    this.config = config;
    this.folder = Files.createDirectories(dataFolder.resolve("clusters")).toAbsolutePath();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    String needsNebula = "Install the packages nebula (1.6 or later) and util-linux.";
    run(command("-version"), needsNebula);
    // Running clusters have signed this key, so it must outlive a restart.
    Path key = folder.resolve("relay.key");
    Path pub = folder.resolve("relay.pub");
    if (!Files.exists(pub)) {
      run(
          List.of("nebula-cert", "keygen", "-out-key", key.toString(), "-out-pub", pub.toString()),
          needsNebula);
    }
    this.privateKey = Pem.PRIVATE_KEY.body(Files.readString(key));
    this.publicKey = Pem.PUBLIC_KEY.body(Files.readString(pub));
    String ports = "{ " + config.firstPort() + "-" + config.lastPort() + " }";
    nft(RULES.formatted(table(), ports, config.bytesPerS()));
  }

  ClustersConfig config() {
    return config;
  }

  /** The key for which consumers sign a relay's certificate. */
  String publicKey() {
    return publicKey;
  }

  /** Starts the relay of a cluster. */
  Process start(ClusterTerms terms, Set<String> revoked, int port) throws IOException {
    Path file = folder.resolve(port + ".yml");
    Files.writeString(file, NebulaConfig.ofRelay(terms, privateKey, revoked, port));
    return ChildProcesses.builder(command("-config", file.toString())).start();
  }

  /** Nebula needs none of the coordinator's capabilities. */
  private List<String> command(String... arguments) {
    List<String> words =
        new ArrayList<>(
            config.inNamespace(
                "setpriv", "--no-new-privs", "--inh-caps=-all", "--ambient-caps=-all"));
    words.addAll(List.of("prlimit", "--data=" + (256 << 20), "--core=0"));
    words.addAll(List.of("env", "GOMAXPROCS=2", "nebula"));
    words.addAll(List.of(arguments));
    return words;
  }

  private String table() {
    return "assay_relays_" + config.firstPort();
  }

  private void nft(String script) throws IOException {
    Path file = Files.writeString(folder.resolve("rules.nft"), script);
    run(
        config.inNamespace("nft", "-f", file.toString()),
        "The relays' traffic limit needs the package nftables, and the capability CAP_NET_ADMIN.");
  }

  private static void run(List<String> command, String remedy) throws IOException {
    ProcessBuilder builder = ChildProcesses.privileged(command);
    builder.environment().merge("PATH", "/usr/sbin:/sbin", (given, more) -> given + ":" + more);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.onExit().join().exitValue() != 0) {
      throw new ConfigProblem("clusters: " + remedy + " " + output);
    }
  }

  @Override
  public void close() {
    try {
      nft("delete table inet " + table() + "\n");
    } catch (IOException | ConfigProblem e) {
      LOG.warn("The relays' firewall was not removed: {}", e.getMessage());
    }
  }
}
