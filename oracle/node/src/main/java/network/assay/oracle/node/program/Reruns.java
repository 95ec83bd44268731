package network.assay.oracle.node.program;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ProgramFees;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitIndex;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.contracts.service.program.WorkerSocket;
import network.assay.oracle.inference.catalog.ProgramCatalog;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.opening.Coverage;
import network.assay.oracle.verify.work.ModelRunner;
import network.assay.oracle.verify.work.UnitBands;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.ui.Model;
import tools.jackson.databind.JsonNode;

/** The programs that this node re-runs, their files and their results. Thread-safe. */
public final class Reruns {
  private static final Logger LOG = LoggerFactory.getLogger(Reruns.class);
  private static final long UPLINK_BYTES_PER_S = 12_500_000;
  private static final int REMEMBERED = 4_096;
  private final Map<Bytes32, ProgramManifest> programs;
  private final WorkerSocket worker;
  private final Path folder;
  private final AssayContracts contracts;
  private final Map<UnitTask, Finding> findings =
      Collections.synchronizedMap(BoundedMap.lru(REMEMBERED));
  private final Map<Long, Boolean> unstored =
      Collections.synchronizedMap(BoundedMap.lru(REMEMBERED));
  private final Supplier<Set<Bytes32>> revoked;
  private final PeerReruns peers = new PeerReruns();

  public Reruns(OracleConfig.Programs config, Path dataFolder, AssayContracts contracts) {
    this.programs = ProgramFiles.byId(config.manifests());
    this.worker = new WorkerSocket(config.workerSocket());
    this.folder = dataFolder.resolve("programs");
    this.contracts = contracts;
    this.revoked = ProgramCatalog.watchRevoked(contracts);
  }

  public PeerReruns peers() {
    return peers;
  }

  /** The programs for new jobs. None while the worker is down. */
  public Set<Bytes32> ready() {
    Set<Bytes32> ready = new HashSet<>(worker.isUp() ? programs.keySet() : Set.of());
    ready.removeAll(revoked.get());
    return ready;
  }

  public JobFiles files(long jobId) {
    return JobFiles.of(folder, jobId);
  }

  /** The jobs that have files here. */
  public List<Long> jobs() {
    return Stream.ofNullable(folder.toFile().list())
        .flatMap(Stream::of)
        .filter(name -> name.matches("\\d{1,19}"))
        .map(Long::parseUnsignedLong)
        .toList();
  }

  /** The most that a device has to send for one job. */
  public long bytesMax(int members) {
    return programs.values().stream()
        .mapToLong(each ->
            each.inputBytesMax()
                + each.unitBytesMax()
                    * (each.job(0, 1).chained() ? 4L * members + 1 : each.unitsMax()))
        .max()
        .orElse(0);
  }

  /** Refuses a window in which an honest provider could not send the largest job's files. */
  public void requireTimeForFiles(long openingWindowS) {
    int members = contracts.committee().committee(contracts.committee().currentEpoch()).n();
    long neededS = members * bytesMax(members) / UPLINK_BYTES_PER_S;
    if (neededS > openingWindowS) {
      throw new ConfigProblem(
          "programs: At 100 Mbit/s, a provider needs %d s to send a job's files, but the opening window is %d s. Raise openingWindowS, up to half of the liability window, or enable smaller programs."
              .formatted(neededS, openingWindowS));
    }
  }

  /** A missing opening of this job is no longer the device's fault. */
  public void failedToStore(long jobId) {
    unstored.put(jobId, true);
  }

  /** Refuses to acknowledge a job that this node would not re-run, or whose fee it has not got. */
  public void admit(EvidenceBundle bundle, JobSpec spec, Address self) {
    ProgramManifest program = programs.get(spec.readiness());
    if (program == null || !program.allows(spec, bundle.input())) {
      throw unknown();
    }
    if (!ProgramFees.of(contracts, program, bundle.order(), spec).isPaid(self)) {
      throw Refusal.notNow("FEE_UNPAID", "This oracle has not received its verification fee.");
    }
  }

  public static Refusal unknown() {
    return Refusal.invalid("UNKNOWN_PROGRAM", "This oracle does not re-run that program.");
  }

  /** The files that must arrive before an opening counts. */
  public List<FileRef> missing(Coverage job, byte[] opening) {
    ProgramManifest program = job.spec().isReplayed() ? programs.get(job.spec().readiness()) : null;
    return program == null
        ? List.of()
        : UnitIndex.required(opening, program, job.spec(), job.commit()).stream()
            .filter(file -> !files(job.commit().jobId()).has(file))
            .toList();
  }

  /** Adds the programs to a verifier's models. */
  public ModelRunner beside(ModelRunner models) {
    return new ModelRunner() {
      @Override
      public Optional<Model> model(Bytes32 hash) {
        return models.model(hash);
      }

      @Override
      public Optional<Talker> talker(Bytes32 hash) {
        return models.talker(hash);
      }

      @Override
      public Optional<Program> program(Bytes32 id) {
        return Optional.ofNullable(programs.get(id))
            .map(manifest -> new InWorker(manifest, Reruns.this));
      }
    };
  }

  private record InWorker(ProgramManifest manifest, Reruns node) implements ModelRunner.Program {
    @Override
    public boolean keptFilesOf(long jobId) {
      return !node.unstored.containsKey(jobId);
    }

    @Override
    public Finding check(long jobId, UnitTask task, FilePackage.Input input) {
      Finding finding = node.findings.get(task);
      if (finding == null) {
        Map<FileRef, byte[]> small = new HashMap<>();
        input.files().values().forEach(content -> small.put(FileRef.of(content), content));
        UnitTask.Source files =
            file ->
                small.containsKey(file)
                    ? new ByteArrayInputStream(small.get(file))
                    : node.files(jobId).open(file);
        finding = UnitBands.judge(manifest.bands(), action -> ask(action, task, files));
        LOG.info(
            "Re-ran unit {} of job {}: {}", task.unit(), JobIds.text(jobId), finding.describe());
        node.findings.put(task, finding);
      }
      return finding;
    }

    private JsonNode ask(String action, UnitTask task, UnitTask.Source files) {
      try {
        return node.worker.ask(action, task, files);
      } catch (IOException e) {
        throw new UncheckedIOException("The worker at " + node.worker.path() + " failed: " + e, e);
      }
    }
  }
}
