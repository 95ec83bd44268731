package network.assay.contracts.service.program;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.UnitTask;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The Unix socket between an oracle and its worker. A request carries its files, so the worker
 * opens no path of its caller.
 */
public record WorkerSocket(Path path) {
  /** Runs {@code compare} or {@code noise}, and returns the report. */
  public interface Worker {
    JsonNode run(String action, UnitTask task, UnitTask.Source files)
        throws IOException, InterruptedException;
  }

  public boolean isUp() {
    try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Waits for the worker, which takes one request at a time. */
  public JsonNode ask(String action, UnitTask task, UnitTask.Source files) throws IOException {
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      var out = new DataOutputStream(Channels.newOutputStream(socket));
      ProgramJob job = task.job();
      out.writeUTF(action);
      out.writeUTF(job.program().hex());
      out.writeBoolean(job.chained());
      for (int number : List.of(job.first(), job.count(), task.unit(), task.files().size())) {
        out.writeInt(number);
      }
      for (var file : task.files().entrySet()) {
        out.writeUTF(file.getKey());
        out.writeLong(file.getValue().bytes());
        out.writeUTF(file.getValue().root().hex());
        try (InputStream in = files.open(file.getValue())) {
          in.transferTo(out);
        }
      }
      return JsonMapper.shared()
          .readTree(new DataInputStream(Channels.newInputStream(socket)).readUTF());
    }
  }

  /** Answers one request. */
  public static void answer(SocketChannel socket, JobFiles scratch, Worker worker)
      throws IOException, InterruptedException {
    var in = new DataInputStream(Channels.newInputStream(socket));
    String action = in.readUTF();
    var task =
        new UnitTask(
            new ProgramJob(
                Bytes32.fromHex(in.readUTF()), in.readBoolean(), in.readInt(), in.readInt(), ""),
            in.readInt(),
            new TreeMap<>());
    try {
      for (int left = Math.min(in.readInt(), FilePackage.FILES_MAX_EXTENDED); left > 0; left--) {
        String name = in.readUTF();
        FileRef file = new FileRef(in.readLong(), Bytes32.fromHex(in.readUTF()));
        scratch.put(file, in);
        task.files().put(name, file);
      }
      new DataOutputStream(Channels.newOutputStream(socket))
          .writeUTF(worker.run(action, task, scratch).toString());
    } finally {
      scratch.delete();
    }
  }
}
