package network.assay.contracts.service.network;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;

/** Reads the TLS pins of the current committee, and of earlier ones until their overlap ends. */
public record CommitteePins(AssayContracts contracts) implements Supplier<Map<Address, Bytes32>> {
  @Override
  public Map<Address, Bytes32> get() {
    Map<Address, Bytes32> pins = new HashMap<>();
    long epoch = contracts.committee().currentEpoch();
    do {
      Committee members = contracts.committee().committee(epoch);
      for (int i = 0; i < members.n(); i++) {
        pins.putIfAbsent(members.keys().get(i), members.pins().get(i));
      }
      epoch--;
    } while (epoch > 0 && canSign(epoch));
    return pins;
  }

  /** The contract keeps at most eight epochs valid. */
  private boolean canSign(long epoch) {
    long untilS =
        new ContractReader(contracts.rpc())
            .read(contracts.deployment().committee(), OracleCommitteeAbi.answersUntil(epoch));
    return untilS >= contracts.rpc().heads().latest().timestampS();
  }
}
