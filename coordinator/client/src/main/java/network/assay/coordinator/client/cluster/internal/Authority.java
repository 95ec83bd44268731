package network.assay.coordinator.client.cluster.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.NodeKeys;
import network.assay.contracts.protocol.cluster.internal.Pem;
import network.assay.coordinator.client.ConsumerException;

/** A cluster's own certificate authority, which stock {@code nebula-cert} keeps in a folder. */
final class Authority {
  private static final String KEY = "ca.key";

  /** Longer than the longest rental. */
  private static final String VALIDITY = "960h";

  private final Path folder;

  Authority(Path folder) {
    this.folder = folder;
  }

  /** Creates it, and signs the relay's certificate, which is in no group. */
  void create(String name, String relayKey) throws IOException {
    Pem.requireBody(relayKey);
    List<String> words = new ArrayList<>(List.of("ca", "-name", name, "-duration", VALIDITY));
    // From 1.10 on, the default is version 2, which earlier releases of Nebula cannot read.
    if (run(List.of("ca", "-h")).output().contains("-version")) {
      words.addAll(List.of("-version", "1"));
    }
    must(words);
    Files.writeString(folder.resolve("relay.pub"), Pem.PUBLIC_KEY.file(relayKey));
    sign("relay", ClusterTerms.RELAY_ADDRESS, "-in-pub", "relay.pub");
  }

  String certificate() throws IOException {
    return read("ca.crt", Pem.CERTIFICATE);
  }

  String relayCertificate() throws IOException {
    return read("relay.crt", Pem.CERTIFICATE);
  }

  /** New keys for a node, of which no copy stays here. */
  NodeKeys issue(int rank, String sshKey) throws IOException {
    String name = ClusterTerms.name(rank);
    erase(name);
    try {
      sign(name, ClusterTerms.address(rank), "-groups", ClusterTerms.GROUP);
      return new NodeKeys(
          read(name + ".crt", Pem.CERTIFICATE), read(name + ".key", Pem.PRIVATE_KEY), sshKey);
    } finally {
      erase(name);
    }
  }

  /** The name of a certificate in Nebula's block list. */
  static String fingerprint(String certificate) {
    try {
      byte[] bytes = Base64.getDecoder().decode(certificate);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java has SHA-256.", e);
    }
  }

  /** Afterwards no node can join. */
  void destroy() throws IOException {
    Files.deleteIfExists(folder.resolve(KEY));
  }

  private void erase(String name) throws IOException {
    Files.deleteIfExists(folder.resolve(name + ".crt"));
    Files.deleteIfExists(folder.resolve(name + ".key"));
  }

  private String read(String file, Pem kind) throws IOException {
    return kind.body(Files.readString(folder.resolve(file)));
  }

  private void sign(String name, String address, String option, String value) throws IOException {
    must(
        List.of("sign", "-name", name, "-ip", address + ClusterTerms.PREFIX_LENGTH, option, value));
  }

  private record Answer(int exitCode, String output) {}

  private void must(List<String> arguments) throws IOException {
    Answer answer = run(arguments);
    if (answer.exitCode() != 0) {
      throw new ConsumerException("NO_NEBULA", "nebula-cert failed: " + answer.output().strip());
    }
  }

  private Answer run(List<String> arguments) throws IOException {
    List<String> words = Stream.concat(Stream.of("nebula-cert"), arguments.stream()).toList();
    Process process;
    try {
      process =
          new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new ConsumerException(
          "NO_NEBULA",
          "A cluster needs nebula-cert. Install the package nebula, for example with apt or brew.",
          e);
    }
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Answer(process.onExit().join().exitValue(), output);
  }
}
