package network.assay.testchain.bench.cheats.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Replicas;

/** The evidence of a container that leaves one file. No oracle runs a container. */
public final class ContainerJobs {
  /** A finished container, and the evidence with which a replica opens its commitment. */
  public record Finished(SignedJob job, ContainerEvidence evidence) {}

  public static final byte[] INPUT = FilePackage.input(new TreeMap<>());

  private static final Bytes32 IMAGE = Keccak.hashUtf8("image");
  private static final String OUTPUT = "out";

  private ContainerJobs() {}

  public static JobSpec spec() {
    ContainerJob job =
        new ContainerJob(
            "sha256:" + IMAGE.hex().substring(2),
            "",
            List.of("work"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output(OUTPUT, 1, 100)),
            List.of(),
            new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 60_000, 1_000));
    return JobSpec.ofContainer(job, ContentRoot.of(INPUT), INPUT.length, Replicas.SHOWN_BYTES_MAX);
  }

  /** Commits to this text as the container's output. */
  public static Finished finish(SignedJob.Task task, String output, Committee committee) {
    byte[] file = output.getBytes(UTF_8);
    boolean replicated = task.spec().replicas().isPresent();
    ContainerEvidence evidence =
        evidence(
            List.of(new ContainerEvidence.File(OUTPUT, file.length, ContentRoot.of(file))),
            replicated
                ? Optional.of(new ContainerEvidence.Blind(task.jobId(), IMAGE))
                : Optional.empty());
    byte[] plaintext =
        FilePackage.result(
            new FilePackage.Result(evidence, new TreeMap<>(Map.of(OUTPUT, file))),
            Replicas.SHOWN_BYTES_MAX);
    Work.Roots roots =
        new Work.Roots(
            Bytes32.ZERO,
            1,
            1,
            ContentRoot.of(INPUT),
            evidence.workRoot(),
            ContentRoot.of(plaintext));
    byte[] section = replicated ? new byte[0] : evidence.encode();
    return new Finished(SignedJob.of(task, roots, plaintext, section, committee), evidence);
  }

  static ContainerEvidence evidence(
      List<ContainerEvidence.File> files, Optional<ContainerEvidence.Blind> blind) {
    return new ContainerEvidence(
        IMAGE,
        0,
        5,
        new ContainerEvidence.Counters(
            OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty()),
        0,
        false,
        ContentRoot.of(new byte[0]),
        files,
        List.of(),
        blind);
  }
}
