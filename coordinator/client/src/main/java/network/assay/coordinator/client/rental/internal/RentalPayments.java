package network.assay.coordinator.client.rental.internal;

import java.math.BigInteger;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.TopUp;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.coordinator.client.CoordinatorApi;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Signs a rental's payments in advance, so that it runs while its consumer is offline. A voucher
 * that leaks can take only the escrow, and each top-up of the escrow is valid only in its hour.
 */
record RentalPayments(CoordinatorApi api, Deployment deployment, EcdsaSigner signer) {
  /** The first batch is small, because the rental ends unless it arrives within 30 s. */
  private static final int FIRST_BATCH = 10;

  private static final long CLOCK_SLACK_S = 60;

  /**
   * Signs what the rental needs from the first {@code paidS} seconds on. Repeating it is harmless.
   */
  void deposit(RentalFile rental, long paidS) {
    JsonNode view = api.get(rental.route());
    long jobId = JobIds.metered(Bytes32.fromHex(rental.orderHash()), 1);
    Address provider = Address.fromHex(view.path("provider").asString(""));
    long minutes = Math.ceilDiv(rental.seconds(), RentalTerms.VOUCHER_S);
    long first = paidS / RentalTerms.VOUCHER_S + 1;
    for (int size = FIRST_BATCH; first <= minutes; first += size, size = RentalTerms.BATCH_MAX) {
      ObjectNode body = body(rental);
      for (long minute = first; minute < first + size && minute <= minutes; minute++) {
        Voucher voucher =
            new Voucher(jobId, provider, cost(rental, minute * RentalTerms.VOUCHER_S));
        body.withArray("vouchers")
            .addObject()
            .put("minute", minute)
            .put("signature", signer.sign(voucher.digest(deployment.markets().ofJob(jobId))).hex());
      }
      JsonNode _ = api.post(rental.route() + "/payments", body);
    }
    ObjectNode body = body(rental);
    long startedAtS = view.path("startedAtS").asLong();
    // The order itself has paid in the first tranche.
    long fundedS = paidS > 0 ? paidS : escrowS(rental, view);
    for (long fromS = fundedS; fromS < rental.seconds(); fromS += RentalTerms.TRANCHE_S) {
      tranche(rental, jobId, startedAtS, fromS, body.withArray("tranches").addObject());
    }
    JsonNode _ = api.post(rental.route() + "/payments", body);
  }

  /** The time that the escrow covers now, which is never less than a voucher's. */
  private static long escrowS(RentalFile rental, JsonNode view) {
    return new BigInteger(view.path("funded").asString("0"))
        .divide(rental.pricePerSecond().max(BigInteger.ONE))
        .max(BigInteger.valueOf(Math.min(rental.seconds(), RentalTerms.VOUCHER_S)))
        .min(BigInteger.valueOf(rental.seconds()))
        .longValue();
  }

  private void tranche(
      RentalFile rental, long jobId, long startedAtS, long fromS, ObjectNode into) {
    long seconds = Math.min(RentalTerms.TRANCHE_S, rental.seconds() - fromS);
    TopUp topUp = new TopUp(jobId, escrow(rental, fromS), escrow(rental, seconds));
    long afterS = startedAtS + fromS - rental.leadS();
    long beforeS = startedAtS + fromS + CLOCK_SLACK_S;
    PaymentAuthorization payment =
        PaymentAuthorization.forTopUp(
            topUp,
            topUp.digest(deployment.markets().ofJob(jobId)),
            signer.address(),
            deployment.vault(),
            BigInteger.valueOf(afterS),
            BigInteger.valueOf(beforeS));
    into.put("funded", topUp.funded().toString())
        .put("amount", topUp.amount().toString())
        .put("validAfterS", afterS)
        .put("validBeforeS", beforeS)
        .put("signature", signer.sign(payment.digest(deployment.tokenDomain())).hex());
  }

  private static ObjectNode body(RentalFile rental) {
    ObjectNode body = CoordinatorApi.JSON.createObjectNode().put("token", rental.token());
    body.putArray("vouchers");
    body.putArray("tranches");
    return body;
  }

  static BigInteger cost(RentalFile rental, long seconds) {
    return rental.paidPerSecond().multiply(BigInteger.valueOf(seconds));
  }

  /** The market ends a job when its escrow has run out at the offer's price. */
  private static BigInteger escrow(RentalFile rental, long seconds) {
    return rental.pricePerSecond().multiply(BigInteger.valueOf(seconds));
  }
}
