package network.assay.coordinator.client;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.internal.ReceiptRequest;
import network.assay.oracle.verify.receipt.ReceiptVerdict;
import network.assay.oracle.verify.receipt.ReceiptVerifier;
import network.assay.oracle.verify.receipt.RevealedResult;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Downloads, decrypts, checks, stores and accepts results, and fetches their receipts. */
public final class ResultService {
  private final CoordinatorApi api;
  private final Deployment deployment;
  private final EcdsaSigner signer;
  private final OrderStore store;
  private final Set<String> accepted = ConcurrentHashMap.newKeySet();

  ResultService(CoordinatorApi api, Deployment deployment, EcdsaSigner signer, OrderStore store) {
    this.api = api;
    this.deployment = deployment;
    this.signer = signer;
    this.store = store;
  }

  /** Whether this client instance has signed the acceptance of the job's result. */
  boolean isAccepted(String jobId) {
    return accepted.contains(jobId);
  }

  DecryptedResult delivered(String orderHash, String jobId) {
    Inspected inspected = inspect(orderHash, jobId);
    store.keepResult(orderHash, inspected.blob());
    return inspected.result();
  }

  private record Inspected(DecryptedResult result, byte[] blob) {}

  private Inspected inspect(String orderHash, String jobId) {
    OrderFile order = store.find(orderHash);
    ContainerJob job =
        order
            .toSpec()
            .container()
            .orElseThrow(() ->
                new ConsumerException(
                    "NOTHING_TO_ACCEPT",
                    "Only a container's result needs the consumer's acceptance."));
    byte[] blob =
        api.bytes("/v1/jobs/" + jobId + "/result", EvidenceBundle.CIPHERTEXT_BYTES_MAX)
            .orElseThrow(() ->
                new ConsumerException(
                    "NO_RESULT_YET", "The device has not delivered a result yet."));
    long id = Long.parseUnsignedLong(jobId);
    DecryptedResult result = DecryptedResult.delivered(order, job, id, blob);
    result.stored().forEach(file -> fetch(orderHash, jobId, file));
    return new Inspected(result.withFiles(store.files(orderHash)), blob);
  }

  DecryptedResult accept(String orderHash, String jobId) {
    Inspected inspected = inspect(orderHash, jobId);
    String chosen = store.choose(orderHash);
    if (!chosen.equals(store.find(orderHash).orderHash())) {
      throw new ConsumerException(
          "OTHER_ACCEPTED",
          "Order %s for the same work is already accepted, and only one is paid."
              .formatted(chosen));
    }
    store.keepResult(orderHash, inspected.blob());
    Acceptance acceptance = inspected.result().acceptance(inspected.blob());
    ObjectNode body = CoordinatorApi.JSON.createObjectNode();
    body.put("resultHash", acceptance.resultHash().hex());
    body.put("signature", signer.sign(acceptance.digest(deployment.marketDomain())).hex());
    JsonNode _ = api.post("/v1/jobs/" + jobId + "/acceptance", body);
    accepted.add(jobId);
    return inspected.result();
  }

  private Path fetch(String orderHash, String jobId, StoredFile file) {
    return api.large().fetch(jobId, file, store.files(orderHash));
  }

  Optional<Receipt> receipt(String id) {
    String path = "/v1/jobs/" + id + "/receipt";
    try {
      return api.bytes(path, Receipt.BYTES_MAX).map(ResultService::checked);
    } catch (ConsumerException e) {
      if (!e.reason().equals(ReceiptRequest.PRIVATE)) {
        throw e;
      }
    }
    Bytes32 order = Bytes32.fromHex(api.get("/v1/jobs/" + id).path("orderHash").asString());
    String signature = signer.sign(PersonalMessage.digest(ReceiptRequest.text(order))).hex();
    return api.bytes(path + "?signature=" + signature, Receipt.BYTES_MAX)
        .map(ResultService::checked);
  }

  /** Parses a receipt, and throws if it fails offline verification. */
  public static Receipt checked(byte[] json) {
    Receipt receipt = Receipt.parse(json);
    ReceiptVerdict verdict = ReceiptVerifier.verify(receipt, null);
    if (!verdict.accepted()) {
      throw new ConsumerException(
          "BAD_RECEIPT",
          "The coordinator's receipt failed verification: " + verdict.checks().getLast());
    }
    return receipt;
  }

  Optional<DecryptedResult> result(String orderHash) {
    OrderFile order = store.find(orderHash);
    Optional<Receipt> receipt = receipt(orderHash);
    Optional<byte[]> blob = store.keptResult(orderHash).or(() -> sealed(orderHash));
    if (receipt.isEmpty() && blob.isPresent() && order.toSpec().has(ContainerFeature.VOUCHERS)) {
      // The result was paid for with vouchers, so it is returned even without a receipt.
      return Optional.of(
          delivered(orderHash, api.get("/v1/jobs/" + orderHash).path("jobId").asString("")));
    }
    if (receipt.isEmpty() || blob.isEmpty()) {
      return Optional.empty();
    }
    PackedVerdict verdict = ReceiptVerifier.verify(receipt.get(), null).verdict();
    if (verdict != null && verdict.code() == VerdictCode.FRAUD) {
      throw new ConsumerException(
          "FRAUD",
          "The committee found this result fraudulent, so it is not opened. The price is refunded.");
    }
    DecryptedResult result = DecryptedResult.open(order, receipt.get(), blob.get());
    if (Purchases.isExact(order.toSpec().model())) {
      return Optional.of(result.of(order.toSpec().kind(), input(orderHash)));
    }
    result.stored().forEach(file -> fetch(orderHash, JobIds.text(result.jobId()), file));
    return Optional.of(result.withFiles(store.files(orderHash)));
  }

  Optional<FilePackage.Result> listing(String orderHash) {
    return receipt(orderHash)
        .flatMap(receipt ->
            sealed(orderHash)
                .flatMap(blob ->
                    DecryptedResult.open(store.find(orderHash), receipt, blob).container()));
  }

  private Optional<byte[]> sealed(String orderHash) {
    return api.bytes("/v1/jobs/" + orderHash + "/result", EvidenceBundle.CIPHERTEXT_BYTES_MAX);
  }

  /**
   * The data that becomes public when a result's key is revealed.
   *
   * @param receipt the job's receipt, checked offline
   */
  public record Revealed(Receipt receipt, Bytes32 secret, RevealedResult result) {
    /** Omits the secret key. */
    @Override
    public String toString() {
      return "Revealed(" + result + ")";
    }
  }

  /**
   * Decrypts a result for a complaint, even if it is invalid. Returns empty until both the result
   * and its receipt exist.
   */
  Optional<Revealed> reveal(String orderHash) {
    Bytes32 secret = store.find(orderHash).secret();
    return receipt(orderHash)
        .flatMap(receipt ->
            sealed(orderHash)
                .map(blob ->
                    new Revealed(receipt, secret, RevealedResult.of(receipt, blob, secret))));
  }

  private byte[] input(String orderHash) {
    return store
        .keptInput(orderHash)
        .orElseThrow(() ->
            new ConsumerException(
                "INPUT_LOST", "The data of order " + orderHash + " is no longer stored here."));
  }
}
