package network.assay.coordinator.client;

import java.math.BigInteger;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StopRequest;
import network.assay.contracts.protocol.TopUp;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Stops an existing order, or tops up its funds. */
final class OrderChanges {
  private final CoordinatorApi api;
  private final Deployment deployment;
  private final EcdsaSigner signer;

  OrderChanges(CoordinatorApi api, Deployment deployment, EcdsaSigner signer) {
    this.api = api;
    this.deployment = deployment;
    this.signer = signer;
  }

  boolean isStopped(String orderHash) {
    return api.get("/v1/jobs/" + orderHash).path("stopped").asBoolean(false);
  }

  ConsumerClient.Stopped stop(Bytes32 orderHash) {
    ObjectNode body = CoordinatorApi.JSON.createObjectNode();
    body.put("signature", signer.sign(StopRequest.digest(orderHash)).hex());
    JsonNode answer = api.post("/v1/jobs/" + orderHash.hex() + "/stop", body);
    return new ConsumerClient.Stopped(
        answer.path("jobId").asString(""),
        answer.path("state").asString(""),
        answer.path("deadlineS").asLong(0),
        answer.path("money").asString(""),
        answer.path("sentence").asString(""),
        answer.path("cancellable").asBoolean(false));
  }

  BigInteger topUp(String id, JobStatus.Attempt job, BigInteger amount) {
    JobStatus.Metered metered =
        job.metered().orElseThrow(() -> nothingToTopUp(Long.parseUnsignedLong(job.jobId())));
    TopUp topUp =
        new TopUp(Long.parseUnsignedLong(job.jobId()), new BigInteger(metered.funded()), amount);
    BigInteger before = BigInteger.valueOf(metered.runUntilS()).add(Purchases.SLACK_S);
    Bytes32 nonce = topUp.digest(deployment.markets().ofJob(topUp.jobId()));
    Signature signature =
        signer.sign(
            PaymentAuthorization.forTopUp(
                    topUp, nonce, signer.address(), deployment.vault(), BigInteger.ZERO, before)
                .digest(deployment.tokenDomain()));
    ObjectNode body = CoordinatorApi.JSON.createObjectNode();
    body.put("funded", topUp.funded().toString());
    body.put("amount", amount.toString());
    Purchases.putPayment(body, before, signature);
    JsonNode answer = api.post("/v1/jobs/" + id + "/top-up", body);
    return new BigInteger(answer.path("fundedThen").asString("0"));
  }

  private static ConsumerException nothingToTopUp(long jobId) {
    return JobIds.isMetered(jobId)
        ? new ConsumerException("NOT_RUNNING", "The job has not started yet. Retry shortly.")
        : new ConsumerException(
            "FIXED_PRICE", "The job was paid at a fixed price, so there is nothing to top up.");
  }
}
