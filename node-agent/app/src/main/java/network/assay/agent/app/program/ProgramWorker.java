package network.assay.agent.app.program;

import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.service.program.WorkerSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Re-runs units for whoever may open its socket. It needs root for the sandbox, and has no key. */
public final class ProgramWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramWorker.class);
  private final ServerSocketChannel server;
  private final UnitRunner runner;
  private final Map<Bytes32, ProgramManifest> programs;
  private final JobFiles scratch;
  private final Thread thread;

  /** The socket gets the owner of its folder. */
  public ProgramWorker(
      Path socket, UnitRunner runner, Map<Bytes32, ProgramManifest> programs, Path state)
      throws IOException {
    if (new WorkerSocket(socket).isUp() || Files.isRegularFile(socket)) {
      throw new ConfigProblem(socket + " is in use.");
    }
    for (ProgramManifest program : programs.values()) {
      runner.prepare(program);
    }
    this.runner = runner;
    this.programs = programs;
    this.scratch = new JobFiles(state.resolve("request"));
    scratch.delete();
    Files.deleteIfExists(socket);
    server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(socket));
    Files.setAttribute(
        socket,
        "unix:uid",
        Files.getAttribute(socket.toAbsolutePath().resolveSibling("."), "unix:uid"),
        LinkOption.NOFOLLOW_LINKS);
    thread = Thread.ofPlatform().name("rerun-worker").start(this::serve);
  }

  private void serve() {
    ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();
    try {
      while (true) {
        SocketChannel socket = server.accept();
        requests.execute(() -> answer(socket));
      }
    } catch (IOException e) {
      LOG.info("The worker stops: {}", e.toString());
    } finally {
      requests.shutdownNow();
    }
  }

  private void answer(SocketChannel socket) {
    try (socket) {
      WorkerSocket.answer(
          socket,
          new JobFiles(scratch.folder().resolve(UUID.randomUUID().toString())),
          (action, task, files) ->
              runner.report(
                  Optional.ofNullable(programs.get(task.job().program()))
                      .orElseThrow(() ->
                          new IOException("The program is not among the worker's manifests.")),
                  action,
                  task,
                  files));
    } catch (EOFException | InterruptedException _) {
      // The caller only checked that the worker is up, or the worker stops.
    } catch (IOException | ProtocolException | IllegalArgumentException e) {
      LOG.warn("A re-run failed: {}", e.getMessage());
    }
  }

  public void await() throws InterruptedException {
    thread.join();
  }

  @Override
  public void close() throws IOException {
    server.close();
    runner.sweep();
    scratch.delete();
  }
}
