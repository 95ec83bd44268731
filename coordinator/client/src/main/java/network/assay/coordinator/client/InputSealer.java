package network.assay.coordinator.client;

import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.contracts.protocol.content.InputSealing;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds a device with a trustworthy key, and seals (encrypts) a container's input to that key. This
 * happens before the input or its hash leaves this machine.
 */
final class InputSealer {
  /** The most devices tried. Each costs up to two requests and a check of its TEE evidence. */
  private static final int DEVICES_TRIED_MAX = 8;

  private final CoordinatorApi api;
  private final InputKeyCheck check;
  private final SecureRandom random = new SecureRandom();

  InputSealer(CoordinatorApi api, Deployment deployment, InstantSource clock) {
    this.api = api;
    this.check = new InputKeyCheck(deployment, clock);
  }

  /**
   * A request whose input only one device can read.
   *
   * @param resultSecret the Order must use this result key, because the input is bound to it
   */
  record Sealed(JobRequest request, Bytes32 resultSecret) {
    @Override
    public String toString() {
      return "Sealed(" + request.spec() + ")";
    }
  }

  /**
   * Encrypts the request's input to the first matching device whose key passes the checks.
   *
   * @throws ConsumerException NO_TRUSTED_KEY with the reason for each rejected device
   */
  Sealed seal(JobRequest request, SealWish wish, Address consumer) {
    ContainerJob job =
        request
            .container()
            .orElseThrow(() ->
                new ConsumerException(
                    "CANNOT_SEAL",
                    "Only a container's input can be sealed, because oracles re-run all other work."));
    Map<Address, String> refused = new LinkedHashMap<>();
    while (refused.size() < DEVICES_TRIED_MAX) {
      InputKeyCheck.Offered offered = next(request, wish, refused);
      Optional<String> why = check.refusal(offered, wish, this::evidence);
      if (why.isEmpty()) {
        return sealed(request, job.sealedTo(check.digest(offered)), offered.key(), consumer);
      }
      refused.put(offered.key().device(), why.get());
    }
    throw untrusted(refused);
  }

  private Sealed sealed(JobRequest request, ContainerJob job, InputKey key, Address consumer) {
    Bytes32 secret = ResultSealing.newSecret(random);
    byte[] draft = draft(request, job);
    InputSealing.Purpose purpose =
        new InputSealing.Purpose(
            consumer, ResultSealing.publicKey(secret), InputSealing.program(draft));
    return new Sealed(request.with(job, InputSealing.seal(key, purpose, request.input())), secret);
  }

  /** Returns a draft specification with the sealed input's length, and zero as its root. */
  private static byte[] draft(JobRequest request, ContainerJob job) {
    int bytes = request.input().length + InputSealing.OVERHEAD_BYTES;
    return JobRequest.specOf(job, Bytes32.ZERO, bytes)
        .deletedAfter(request.deleteAfterS())
        .toBytes();
  }

  /** Requests the key of the device that would get the job, without sending the input's content. */
  private InputKeyCheck.Offered next(
      JobRequest request, SealWish wish, Map<Address, String> refused) {
    JobRequest asked = wish.rules().isPresent() ? request.on(request.hardware().inATee()) : request;
    ObjectNode body = asked.ask(draft(request, request.container().orElseThrow()));
    ArrayNode avoid = body.putArray("avoid");
    refused.keySet().forEach(device -> avoid.add(device.hex()));
    try {
      JsonNode answer = api.post("/v1/input-keys", body);
      Map<String, String> words = new LinkedHashMap<>();
      answer
          .path("inputKey")
          .properties()
          .forEach(e -> words.put(e.getKey(), e.getValue().asString("")));
      return new InputKeyCheck.Offered(
          InputKey.fromWords(InputKey.TYPE.wordsFromText(words)),
          Signature.fromHex(answer.path("signature").asString("")));
    } catch (ConsumerException e) {
      if (!e.reason().equals("NO_OFFER")) {
        throw e;
      }
      throw refused.isEmpty()
          ? new ConsumerException(
              e.reason(),
              "Among the devices that publish a key for sealed inputs: " + e.getMessage(),
              e)
          : untrusted(refused);
    }
  }

  private byte[] evidence(Bytes32 digest) {
    String path = "/v1/input-keys/" + digest.hex() + "/evidence";
    try {
      return api.bytes(path, EvidenceBundle.ATTESTATION_BYTES_MAX).orElse(new byte[0]);
    } catch (ConsumerException e) {
      if (e.reason().equals("UNKNOWN_INPUT_KEY")) {
        return new byte[0]; // No evidence: the device has probably just replaced its key.
      }
      throw e;
    }
  }

  private static ConsumerException untrusted(Map<Address, String> refused) {
    List<String> lines = new ArrayList<>();
    refused.forEach((device, why) -> lines.add(device + ": " + why));
    return new ConsumerException(
        "NO_TRUSTED_KEY",
        "No matching device can be trusted with the input, so nothing was sealed, sent or paid: "
            + String.join("; ", lines));
  }
}
