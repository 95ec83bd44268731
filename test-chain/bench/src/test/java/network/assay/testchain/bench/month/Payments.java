package network.assay.testchain.bench.month;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.OracleStakeAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.protocol.Address;

/** The provider's pay and everybody's penalties, as the chain shows them. */
record Payments(AssayContracts contracts, Address provider) {
  /** Windows that have charged something. */
  long chargedWindows() {
    return events("InferenceMarket", InferenceMarketAbi.WindowCommitted.TYPE).stream()
        .filter(window -> window.pay().signum() > 0)
        .count();
  }

  boolean areAllMade() {
    return events("InferenceMarket", InferenceMarketAbi.WindowCommitted.TYPE).size()
            == events("InferenceMarket", InferenceMarketAbi.WindowReleased.TYPE).size()
        && contracts.settlement().pending(provider).amount().signum() == 0;
  }

  List<Object> penalties() {
    List<Object> all = new ArrayList<>();
    all.addAll(events("InferenceMarket", InferenceMarketAbi.ResponseFailed.TYPE));
    all.addAll(events("StakeManager", StakeManagerAbi.StakeSlashed.TYPE));
    all.addAll(events("OracleStake", OracleStakeAbi.OraclePenalised.TYPE));
    all.addAll(events("OracleStake", OracleStakeAbi.OraclePunished.TYPE));
    return all;
  }

  private <T> List<T> events(String contract, EventType<T> type) {
    LogFilter filter = LogFilter.of(List.of(contracts.deployment().place(contract))).events(type);
    return contracts
        .rpc()
        .logs()
        .between(filter, 0, contracts.rpc().heads().poll().number())
        .stream()
        .map(log -> log.decode(type).orElseThrow())
        .toList();
  }
}
