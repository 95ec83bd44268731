package network.assay.agent.app.trial;

import java.math.BigInteger;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.protocol.Address;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The most that a trial's two transactions can cost.
 *
 * @param deposit token base units, which the second transaction returns
 * @param gasLimit of each transaction
 */
public record TrialCost(
    Address payer, BigInteger deposit, long gasLimit, BigInteger feePerGasMaxWei) {
  /** One cent, in base units. It covers the deposit, which depends on the audit fee. */
  public static final BigInteger ADVISED_BALANCE = BigInteger.valueOf(10_000);

  private static final int TRANSACTIONS = 2;

  BigInteger gasMaxWei() {
    return feePerGasMaxWei.multiply(BigInteger.valueOf(TRANSACTIONS * gasLimit));
  }

  /** A sender that never offers more than the stated fee. */
  SenderConfig senderConfig() {
    SenderConfig usual = SenderConfig.standard();
    return new SenderConfig(
        usual.priorityFeePerGas().min(feePerGasMaxWei),
        feePerGasMaxWei,
        usual.gasMarginPercent(),
        usual.confirmations(),
        usual.finalityBlocks(),
        usual.bumpAfter(),
        usual.pollInterval(),
        usual.inFlightMax(),
        usual.tipFollowsChain());
  }

  public String describe() {
    return "The trial costs %s at most %s of gas, and on a rollup the data fee of two transactions. A deposit of %s is returned. No result brings a penalty."
        .formatted(payer, Units.eth(gasMaxWei()), Units.dollars(deposit));
  }

  public ObjectNode toJson() {
    return JsonMapper.shared()
        .createObjectNode()
        .put("payer", payer.hex())
        .put("gasMaxWei", gasMaxWei().toString())
        .put("deposit", deposit.toString());
  }
}
