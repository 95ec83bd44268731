package network.assay.coordinator.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.contracts.protocol.work.EmbeddingLeaves;

/**
 * A result that decrypts, and is what the receipt says.
 *
 * @param plaintext of matrix work a {@link MatrixResult}, of a training its last Checkpoint
 * @param embeddings one vector a passage, in the order of the input; of anything else none
 * @param container what came of a container, and its files; empty for anything else
 * @param files where its large files lie, sealed
 * @param exact of matrix work and trainings, with what was ordered
 */
public record DecryptedResult(
    long jobId,
    byte[] plaintext,
    List<float[]> embeddings,
    Optional<FilePackage.Result> container,
    Optional<Path> files,
    Optional<ExactResult> exact) {
  public DecryptedResult {
    embeddings = List.copyOf(embeddings);
  }

  /**
   * Opens a container's result before anybody judged it, and checks what a consumer can: that it is
   * sealed for this job, holds what was declared, with the roots that it names, and an exit code
   * that is paid.
   */
  static DecryptedResult delivered(OrderFile order, ContainerJob job, long jobId, byte[] blob) {
    byte[] plaintext = ResultSealing.open(order.secret(), jobId, order.toOrder().specHash(), blob);
    FilePackage.Result result = FilePackage.readResult(plaintext, order.toSpec().resultBytesMax());
    require("image", "sha256:" + result.evidence().image().hex().substring(2), job.image());

    require(
        "exit code",
        result.evidence().exitCode(),
        result.evidence().payableExitCode(job, JobIds.isMetered(jobId)));
    require("number of GPUs", result.evidence().devices().size(), job.gpus());
    require("files beside the declared", result.evidence().undeclared(job), Optional.empty());
    return new DecryptedResult(
        jobId, plaintext, List.of(), Optional.of(result), Optional.empty(), Optional.empty());
  }

  /** The same beside what was ordered. */
  DecryptedResult of(Workload kind, byte[] input) {
    return new DecryptedResult(
        jobId,
        plaintext,
        embeddings,
        container,
        files,
        Optional.of(new ExactResult(kind, input, plaintext)));
  }

  /** The exit code of a container that failed and was paid on delivery; otherwise empty. */
  public Optional<Integer> failure() {
    return container
        .map(ran -> ran.evidence().exitCode())
        .filter(code -> code != 0 && !(JobIds.isMetered(jobId) && code == ContainerEvidence.ENDED));
  }

  /** Large files that belong to it. */
  Collection<StoredFile> stored() {
    return container.map(result -> result.stored().values()).orElse(List.of());
  }

  DecryptedResult withFiles(Path folder) {
    return new DecryptedResult(jobId, plaintext, embeddings, container, Optional.of(folder), exact);
  }

  /**
   * What says that this container's result is taken: by the second, so is the time in its evidence.
   */
  Acceptance acceptance(byte[] blob) {
    return Acceptance.of(
        jobId,
        PackedVerdict.resultHash(ContentRoot.of(blob), ContentRoot.of(plaintext)),
        container.orElseThrow().evidence().workRoot());
  }

  /**
   * Opens and checks: ciphertext against ciphertextRoot, plaintext against plaintextRoot of the
   * signed commitment.
   */
  static DecryptedResult open(OrderFile order, Receipt receipt, byte[] blob) {
    Receipt.Authenticated part = receipt.authenticated();
    EvidenceLeaf leaf = EvidenceLeaf.parse(Hex.decode(part.leaf().data(), EvidenceLeaf.SIZE));
    require("order of the receipt", leaf.orderHash().hex(), order.orderHash());
    WorkCommit commit =
        WorkCommit.fromWords(WorkCommit.TYPE.wordsFromText(part.workCommit().message()));
    require("ciphertext root", ContentRoot.of(blob), commit.ciphertextRoot());
    Optional<ContainerJob> job = order.toSpec().container();
    if (job.isPresent()) {
      DecryptedResult result = delivered(order, job.get(), leaf.jobId(), blob);
      require("plaintext root", ContentRoot.of(result.plaintext()), commit.plaintextRoot());
      require(
          "evidence", result.container().orElseThrow().evidence().workRoot(), commit.workRoot());
      return result;
    }
    byte[] plaintext =
        ResultSealing.open(order.secret(), leaf.jobId(), order.toOrder().specHash(), blob);
    JobSpec spec = order.toSpec();
    if (spec.kind() != Workload.EMBEDDINGS) {
      Bytes32 root =
          spec.kind() == Workload.MATRIX
              ? MatrixResult.parse(plaintext, spec.inputBytes()).workRoot()
              : Merkle.leaf(plaintext);
      require("plaintext root", root, commit.plaintextRoot());
      return new DecryptedResult(
          leaf.jobId(), plaintext, List.of(), Optional.empty(), Optional.empty(), Optional.empty());
    }
    List<float[]> embeddings = List.of(EmbeddingLeaves.readPlaintext(plaintext));
    require("plaintext root", root(embeddings), commit.plaintextRoot());
    return new DecryptedResult(
        leaf.jobId(), plaintext, embeddings, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /**
   * Writes what a person wants of it: embeddings as one JSON file, a container's files below a
   * folder, a product or a trained network as NumPy's file.
   */
  public Path write(Path folder, String name) throws IOException {
    if (exact.isPresent()) {
      return Files.write(folder.resolve(name + exact.get().suffix()), exact.get().toFile());
    }
    if (container.isEmpty()) {
      return Files.write(
          folder.resolve(name + ".json"), CoordinatorApi.JSON.writeValueAsBytes(embeddings));
    }
    Path root = folder.resolve(name);
    Files.createDirectories(root);
    for (Map.Entry<String, byte[]> file : container.get().files().entrySet()) {
      Path _ = Files.write(within(root, file.getKey()), file.getValue());
    }
    for (Map.Entry<String, StoredFile> file : container.get().stored().entrySet()) {
      Path sealed = files.orElseThrow().resolve(file.getValue().sealedRoot().hex());
      try (InputStream in = LargeTransfers.open(sealed, file.getValue())) {
        long _ = Files.copy(in, within(root, file.getKey()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    return root;
  }

  /** Plain names without a way up, checked where the result was read. */
  private static Path within(Path root, String name) throws IOException {
    Path path = root.resolve(name);
    Path parent = path.getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    return path;
  }

  private static Bytes32 root(List<float[]> embeddings) {
    List<Bytes32> leaves = new ArrayList<>();
    for (int unit = 0; unit < embeddings.size(); unit++) {
      leaves.add(Merkle.leaf(EmbeddingLeaves.result(unit, embeddings.get(unit))));
    }
    return Merkle.root(leaves);
  }

  private static void require(String what, Object got, Object want) {
    if (!got.equals(want)) {
      throw new ConsumerException(
          "BAD_RESULT",
          "The result does not match its commitment: %s is %s instead of %s. The receipt and your result key prove it."
              .formatted(what, got, want));
    }
  }
}
