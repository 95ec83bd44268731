package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.execute.container.EndFacts;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.EndMessages;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.Logs;
import network.assay.agent.runtime.container.host.RotatingLog;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.network.NetworkAccess;
import network.assay.agent.runtime.container.podman.ServicesEnd;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.admission.Resource;

/** Turns what a container left behind into its outcome. */
final class RunResults {
  private RunResults() {}

  /** Judges a container that has ended, and keeps its outputs. */
  static ContainerOutcome judge(
      ContainerSpec spec,
      RunFolder folder,
      Engine.State.Ended ended,
      long wallMs,
      NetworkAccess network)
      throws SandboxException, IOException, InterruptedException {
    boolean logEnded = Logs.awaitEnd(folder);
    Optional<RotatingLog> rotating = Logs.rotating(folder, spec);
    ContainerOutcome.Log log =
        rotating.isPresent()
            ? rotating.get().kept()
            : Logs.keep(folder.log(), spec.limits().logBytesMax());
    boolean diskFull = Disk.isFull(folder);
    EndReason reason = reason(spec, folder, ended, log.cut() && rotating.isEmpty(), diskFull);
    boolean succeeded = reason == EndReason.EXITED && ended.exitCode() == 0;
    String detail = EndMessages.of(reason, ended.exitCode(), spec.limits());
    List<String> limitsHit = limitsHit(spec, folder, ended.counters(), diskFull);
    String failure = ServicesEnd.read(folder).map(ServicesEnd::failure).orElse("");
    if (!failure.isEmpty()) {
      detail = reason == EndReason.EXITED ? failure : detail;
      // Unlike the detail, these notes reach the consumer of a sealed job or a rental.
      limitsHit.add("The job ended because " + failure + ".");
    }
    limitsHit.addAll(network.limitsHit());
    // It is no failure, or a job that kept its pipe open would be refunded.
    if (!logEnded) {
      limitsHit.add(
          "The log may be incomplete: it was still open %d s after the end."
              .formatted(Logs.END_TIMEOUT.toSeconds()));
    }
    List<OutputFile> outputs = List.of();
    boolean hasResult = !spec.options().has(ContainerFeature.RENTAL);
    if (hasResult && (succeeded || reason == EndReason.ENDED || returnsFailure(spec, reason))) {
      try {
        outputs = outputs(spec, folder, succeeded);
      } catch (Outputs.RefusedException e) {
        StateFiles.removeAll(folder.kept());
        if (succeeded || reason == EndReason.ENDED) {
          reason = EndReason.OUTPUT_REFUSED;
          detail = String.valueOf(e.getMessage());
        } else {
          limitsHit.add(String.valueOf(e.getMessage()));
        }
      }
    }
    return new ContainerOutcome(
        reason,
        OptionalInt.of(ended.exitCode()),
        network.told(detail),
        ended.counters(),
        outputs,
        log,
        wallMs,
        StateFiles.read(folder.assignedGpus()).orElse("").lines().toList(),
        limitsHit);
  }

  private static EndReason reason(
      ContainerSpec spec,
      RunFolder folder,
      Engine.State.Ended ended,
      boolean logFlood,
      boolean diskFull)
      throws IOException {
    Optional<EndReason> stopped = StateFiles.read(folder.stopped()).map(EndReason::valueOf);
    if (stopped.isPresent() && spec.options().has(ContainerFeature.RENTAL)) {
      return stopped.get(); // Its command may have answered SIGTERM with any exit code.
    }
    boolean failed = ended.exitCode() != 0 || stopped.isPresent();
    EndReason reason =
        new EndFacts(ended.exitCode(), stopped, ended.counters(), logFlood, failed && diskFull)
            .reason();
    // KILLED is refunded, and a program can exit with that signal's code by itself.
    boolean ownExit = reason == EndReason.KILLED && stopped.isEmpty();
    return ownExit
            && (paysForFailure(spec) || spec.options().has(ContainerFeature.PAID_ON_DELIVERY))
        ? EndReason.EXITED
        : reason;
  }

  private static boolean paysForFailure(ContainerSpec spec) {
    RunOptions options = spec.options();
    return options.has(ContainerFeature.FULL_RESULT)
        && (options.has(ContainerFeature.PAID_ON_DELIVERY)
            || options.has(ContainerFeature.VOUCHERS));
  }

  private static boolean returnsFailure(ContainerSpec spec, EndReason reason) {
    return paysForFailure(spec) && reason != EndReason.KILLED && reason != EndReason.DEVICE_MISSING;
  }

  /** A container that did not succeed need not have left every output. */
  private static List<OutputFile> outputs(ContainerSpec spec, RunFolder folder, boolean succeeded)
      throws IOException, Outputs.RefusedException, SandboxException, InterruptedException {
    Set<ContainerFeature> features = new TreeSet<>(spec.options().features());
    if (!succeeded) {
      features.add(ContainerFeature.OPTIONAL_OUTPUTS);
    }
    return features.contains(ContainerFeature.FULL_RESULT)
        ? OutputArchive.collect(folder, spec.outputs(), features)
        : Outputs.collect(folder.out(), spec.outputs(), features, folder.kept());
  }

  /** A program may cope with a limit, exit with 0, and still compute something else. */
  private static List<String> limitsHit(
      ContainerSpec spec, RunFolder folder, Counters counters, boolean diskFull) {
    ContainerLimits limits = spec.limits();
    List<String> hit = new ArrayList<>();
    if (counters.oom()) {
      hit.add(
          "A process was killed at the limit of %s. Raise it with --memory."
              .formatted(Resource.MEMORY.describe(limits.memoryBytes())));
    }
    if (counters.pidsHit()) {
      hit.add(
          "A process or thread was refused at the limit of %d. Raise it with --processes."
              .formatted(limits.pidsMax()));
    }
    if (diskFull || Files.exists(folder.diskWasFull())) {
      hit.add(
          "The disk was full at %s or %d files. Raise it with --disk or --files."
              .formatted(Resource.DISK.format(limits.diskBytes()), limits.filesMax()));
    }
    return hit;
  }
}
