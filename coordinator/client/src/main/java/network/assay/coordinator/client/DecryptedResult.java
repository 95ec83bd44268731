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
 * A decrypted and checked job result.
 *
 * @param plaintext the decrypted bytes, such as an encoded {@link MatrixResult} for matrix work or
 *     the last Checkpoint for training
 * @param embeddings one vector for each passage, in input order; empty for other workloads
 * @param container a container's evidence and files; empty for other workloads
 * @param files the folder with the container's large files, which are still encrypted
 * @param exact for matrix work and training, the result together with its input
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
   * Decrypts a container's result without waiting for a verdict. It checks that the result is
   * encrypted for this job, matches the hashes in its evidence, has only the declared files, and
   * has an exit code that qualifies for payment.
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

  /** Returns a copy whose {@code exact} field pairs this result with the job's input. */
  DecryptedResult of(Workload kind, byte[] input) {
    return new DecryptedResult(
        jobId,
        plaintext,
        embeddings,
        container,
        files,
        Optional.of(new ExactResult(kind, input, plaintext)));
  }

  /** Returns the exit code of a container that failed but was still paid; otherwise empty. */
  public Optional<Integer> failure() {
    return container
        .map(ran -> ran.evidence().exitCode())
        .filter(code -> code != 0 && !(JobIds.isMetered(jobId) && code == ContainerEvidence.ENDED));
  }

  /** Returns the references to the result's large files. */
  Collection<StoredFile> stored() {
    return container.map(result -> result.stored().values()).orElse(List.of());
  }

  DecryptedResult withFiles(Path folder) {
    return new DecryptedResult(jobId, plaintext, embeddings, container, Optional.of(folder), exact);
  }

  /**
   * Builds the Acceptance, the message that the consumer signs to approve this result. For a
   * metered job, it also approves the reported run time.
   */
  Acceptance acceptance(byte[] blob) {
    return Acceptance.of(
        jobId,
        PackedVerdict.resultHash(ContentRoot.of(blob), ContentRoot.of(plaintext)),
        container.orElseThrow().evidence().workRoot());
  }

  /**
   * Decrypts a result, and checks the ciphertext and the plaintext against their roots in the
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
   * Writes the result for the user: embeddings as one JSON file, a container's files in a folder,
   * and a matrix product or a trained network as a NumPy file.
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

  /** Resolves a file and creates its folders. Parsing has already rejected path traversal. */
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
