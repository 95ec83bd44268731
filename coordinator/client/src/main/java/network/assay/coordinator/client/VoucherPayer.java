package network.assay.coordinator.client;

import java.math.BigInteger;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.payment.Voucher;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Signs vouchers for the seconds that a container has run. */
final class VoucherPayer {
  private final CoordinatorApi api;
  private final Deployment deployment;
  private final EcdsaSigner signer;
  private final OrderStore store;

  VoucherPayer(CoordinatorApi api, Deployment deployment, EcdsaSigner signer, OrderStore store) {
    this.api = api;
    this.deployment = deployment;
    this.signer = signer;
    this.store = store;
  }

  /** Whether this machine made the order, and its container needs vouchers now. */
  boolean isPaying(JobStatus status) {
    return status.state().equals("RUNNING")
        && !status.newest().hasResult()
        && store
            .known(status.orderHash())
            .filter(order -> order.toSpec().has(ContainerFeature.VOUCHERS))
            .isPresent();
  }

  /**
   * Pays what the device reports. The job id and the limit come from the stored order, so a
   * dishonest device or coordinator gets at most the order's price for the time since it was
   * signed.
   */
  void pay(JobStatus status) {
    String hash = status.orderHash();
    long jobId = JobIds.metered(Bytes32.fromHex(hash), status.newest().attempt());
    String path = "/v1/jobs/" + JobIds.text(jobId) + "/voucher";
    JsonNode balance = api.get(path);
    BigInteger limit =
        store
            .find(hash)
            .toOrder()
            .priceMax()
            .multiply(BigInteger.valueOf(store.age(hash).toSeconds()));
    BigInteger due = new BigInteger(balance.path("due").asString("0")).min(limit);
    if (due.compareTo(new BigInteger(balance.path("signed").asString("0"))) > 0) {
      Voucher voucher =
          new Voucher(jobId, Address.fromHex(balance.path("acceptor").asString("")), due);
      ObjectNode body = CoordinatorApi.JSON.createObjectNode();
      body.put("cumulative", due.toString());
      body.put("signature", signer.sign(voucher.digest(deployment.markets().ofJob(jobId))).hex());
      JsonNode _ = api.post(path, body);
    }
  }
}
