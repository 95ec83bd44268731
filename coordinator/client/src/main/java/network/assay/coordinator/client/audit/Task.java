package network.assay.coordinator.client.audit;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;

/** An audited job, with the hashes that identify its program and its input. */
final class Task {
  private final JobRequest request;
  private final Bytes32 kind;
  private final Bytes32 work;

  private Task(JobRequest request, Bytes32 kind) {
    this.request = request;
    this.kind = kind;
    this.work =
        Keccak.hash(
            Bytes.start()
                .utf8("assay/audit/task/v1")
                .raw(kind)
                .raw(ContentRoot.of(request.input()))
                .toArray());
  }

  /**
   * Creates a task from a request for a fixed-price container, whose results can be compared.
   *
   * @throws ConsumerException AUDIT_NEEDS_CONTAINER for any other request, or AUDIT_SECRETS
   */
  static Task of(JobRequest request) {
    boolean isPaidOnItsWord =
        request.container().isPresent()
            && request.budget().isEmpty()
            && !request.container().get().paysForUsage()
            && (request.grade() == Grade.ACCEPTED || request.grade() == Grade.REPLICATED);
    if (!isPaidOnItsWord) {
      throw new ConsumerException(
          "AUDIT_NEEDS_CONTAINER",
          "--audit is for containers at a fixed price. Oracles verify other work, and per-second run times cannot be compared.");
    }
    ContainerJob job = request.container().get();
    if (job.has(ContainerFeature.SECRETS)) {
      throw new ConsumerException(
          "AUDIT_SECRETS",
          "--audit stores inputs and sends them to other providers later, so it cannot be combined"
              + " with --secret, --registry-login or a sealed variable. --public-env NAME publishes a credential.");
    }
    // An unencrypted input contributes "" to the hash, so that stored hashes stay valid.
    String seal =
        request.seal().map(wish -> wish.rules().isPresent() ? "attested" : "device").orElse("");
    byte[] seen =
        JobSpec.ofContainer(job, Bytes32.ZERO, 1, EvidenceBundle.CIPHERTEXT_BYTES_MAX).toBytes();
    return new Task(
        request,
        Keccak.hash(
            Bytes.start()
                .utf8("assay/audit/kind/v1")
                .raw(Keccak.hash(seen))
                .raw(request.deviceClass())
                .utf8(seal)
                .toArray()));
  }

  /**
   * Returns the task's "kind": the hash of the program, its limits, the device class and the
   * input's encryption mode. An earlier input is reused as a test only for the same kind.
   */
  Bytes32 kind() {
    return kind;
  }

  /** Returns the task's id: the hash of {@link #kind} and the input. */
  Bytes32 work() {
    return work;
  }

  byte[] input() {
    return request.input();
  }

  /** Returns the request with a fresh salt, so that its input root differs in every order. */
  JobRequest salted() {
    return with(request.input());
  }

  /** Returns a request for the same program with another input, freshly salted. */
  JobRequest with(byte[] input) {
    return request
        .withInput(SaltedInput.of(input, Seeds.RANDOM))
        .inAllAtMost(BigInteger.ZERO); // No automatic reorder: the auditor picks the next provider.
  }
}
