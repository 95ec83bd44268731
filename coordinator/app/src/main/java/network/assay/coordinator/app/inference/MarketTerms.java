package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.coordinator.pay.DepositAddresses;
import network.assay.oracle.inference.workload.Usage;

/**
 * The facts of the inference market that never change while the coordinator runs.
 *
 * @param domain of the market's messages
 * @param token the domain of the token's payment signatures
 * @param deposits empty where the deployment has no deposit lane
 * @param depositMin the smallest budget for which this coordinator pays the gas
 */
public record MarketTerms(
    Eip712Domain domain,
    Eip712Domain token,
    Address vault,
    Optional<DepositAddresses> deposits,
    InferenceParams params,
    BigInteger depositMin) {

  public long chainId() {
    return domain.chainId().longValueExact();
  }

  /** What an unsealed request is charged for this usage, including the oracles' fees. */
  BigInteger cost(TokenPrices prices, Surcharge surcharge, Usage usage, boolean audit) {
    BigInteger amount = prices.amount(usage.inputTokens(), usage.outputTokens());
    return amount.add(surcharge.on(amount)).add(audit ? params.auditFee(amount) : BigInteger.ZERO);
  }

  /** Where the budget of a session in the deposit lane is paid to. */
  Address depositAddress(InferenceSession session, long refundableAt) {
    return deposits.orElseThrow().of(session.digest(domain), session.consumer(), refundableAt);
  }
}
