package network.assay.agent.execute.container;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitTask;

/** The programs that this provider sells, and what their jobs need from outside the sandbox. */
public interface Programs {
  Map<Bytes32, ProgramManifest> manifests();

  /** Whether the governor has revoked a program. Its accepted jobs still need its manifest. */
  boolean isRevoked(Bytes32 program);

  /** Whether the program's base model is on this machine, if it has one. */
  boolean isReady(Bytes32 program);

  ModelMount.Store models();

  /** How many units the price of one job buys. */
  int unitsPerJob();

  /** Pays the oracles' fees. Returns why they would not pay for the job, if so. Can be repeated. */
  Optional<String> engage(long jobId, Order order, JobSpec spec)
      throws IOException, InterruptedException;

  /**
   * Keeps a large input until {@link #forget}, because the consumer could delete it before the
   * oracles have it.
   */
  void keep(long jobId, FileRef file, UnitTask.Source source) throws IOException;

  InputStream open(long jobId, FileRef file) throws IOException;

  void forget(long jobId) throws IOException;

  /** Sends an oracle what it lacks of these files. */
  void send(
      Committee committee, Address oracle, long jobId, List<FileRef> files, UnitTask.Source source)
      throws IOException;
}
