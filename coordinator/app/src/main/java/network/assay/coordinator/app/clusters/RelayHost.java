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
import org.springframework.util.FileSystemUtils;

/**
 * What all relays share on this host: their folder and their firewall. The firewall outlives the
 * process, because a successor on the same host may already rely on it.
 */
public final class RelayHost {
  private static final String NEEDS_NEBULA =
      "Install the packages nebula (1.6 or later) and util-linux.";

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

  public RelayHost(ClustersConfig config, Path dataFolder) throws IOException {
    this.config = config;
    this.folder = Files.createDirectories(dataFolder.resolve("clusters")).toAbsolutePath();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    run(command("-version"), NEEDS_NEBULA);
    String ports = "{ " + config.firstPort() + "-" + config.lastPort() + " }";
    nft(RULES.formatted(table(), ports, config.bytesPerS()));
  }

  ClustersConfig config() {
    return config;
  }

  /** The key that an earlier release kept in the data folder, or else a new one. */
  RelayRows.Key proposeKey() throws IOException {
    if (Files.exists(folder.resolve("relay.pub"))) {
      return readKey(folder, true);
    }
    Path draft = Files.createTempDirectory(folder, "key");
    try {
      String key = draft.resolve("relay.key").toString();
      String pub = draft.resolve("relay.pub").toString();
      run(List.of("nebula-cert", "keygen", "-out-key", key, "-out-pub", pub), NEEDS_NEBULA);
      return readKey(draft, false);
    } finally {
      boolean _ = FileSystemUtils.deleteRecursively(draft);
    }
  }

  private static RelayRows.Key readKey(Path from, boolean imported) throws IOException {
    return new RelayRows.Key(
        Pem.PRIVATE_KEY.body(Files.readString(from.resolve("relay.key"))),
        Pem.PUBLIC_KEY.body(Files.readString(from.resolve("relay.pub"))),
        imported);
  }

  /** Starts the relay of a cluster. */
  Process start(RelayRows.Cluster cluster, String privateKey) throws IOException {
    int port = config.firstPort() + cluster.slot();
    Path file = folder.resolve(port + ".yml");
    // A relay reads only the certificates from these terms.
    var terms = new ClusterTerms(0, 2, cluster.authority(), cluster.certificate(), List.of());
    Files.writeString(
        file, NebulaConfig.ofRelay(terms, privateKey, Set.copyOf(cluster.revoked()), port));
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
}
