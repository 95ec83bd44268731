package network.assay.agent.runtime.container;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.files.StateFiles;

/** Logs in to a test rental with OpenSSH's client and a key that is used once. */
final class SelfTestLogin {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String LOOPBACK = "127.0.0.1";

  private final Path folder;

  SelfTestLogin(Path folder) {
    this.folder = folder;
  }

  /** Returns the public key, as {@code TYPE BASE64}. */
  String newKey() throws SandboxException, IOException, InterruptedException {
    StateFiles.removeAll(folder);
    String key = Files.createDirectories(folder).resolve("key").toString();
    String _ =
        Commands.must(TIMEOUT, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key);
    return Files.readString(folder.resolve("key.pub")).strip();
  }

  /** Throws unless the command succeeds in the rental. */
  void run(Sandbox.Shell shell, String command)
      throws SandboxException, IOException, InterruptedException {
    Files.writeString(folder.resolve("known_hosts"), "* " + shell.hostKey() + "\n");
    Sandbox.Connection server = shell.connect();
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.ofLiteral(LOOPBACK))) {
      Thread.ofPlatform().daemon().start(() -> relay(listener, server));
      Commands.Answer answer =
          Commands.run(Map.of(), TIMEOUT, ssh(listener.getLocalPort(), command));
      if (!answer.ok()) {
        throw new SandboxException("The SSH login failed: " + answer.complaint());
      }
    } finally {
      server.stop().run();
      StateFiles.removeAll(folder);
    }
  }

  private List<String> ssh(int port, String command) {
    return List.of(
        "ssh",
        "-Fnone",
        "-oBatchMode=yes",
        "-oIdentitiesOnly=yes",
        "-oIdentityAgent=none",
        "-oUserKnownHostsFile=\"" + folder.resolve("known_hosts") + "\"",
        "-i" + folder.resolve("key"),
        "-p" + port,
        "root@" + LOOPBACK,
        command);
  }

  private static void relay(ServerSocket listener, Sandbox.Connection server) {
    try (Socket client = listener.accept()) {
      client.setTcpNoDelay(true);
      InputStream fromClient = client.getInputStream();
      Thread.ofPlatform().daemon().start(() -> copy(fromClient, server.toServer()));
      copy(server.fromServer(), client.getOutputStream());
    } catch (IOException _) {
      // The client reports a failed connection.
    }
  }

  private static void copy(InputStream from, OutputStream to) {
    byte[] buffer = new byte[8192];
    try (to) {
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        to.write(buffer, 0, count);
        to.flush();
      }
    } catch (IOException _) {
      // The client reports a broken connection.
    }
  }
}
