package network.assay.oracle.report.telemetry;

import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;

/** Queries the other oracles in parallel. Results are untrusted and omit unresponsive peers. */
public interface Peers {
  Map<Address, List<HourStatus>> hours();

  /** Requests report inputs, such as batch lists and manifests, from each peer by hash. */
  Map<Address, Map<Bytes32, byte[]>> inputs(Map<Address, List<Bytes32>> wanted);

  /** Asks each of these peers for its own signature of the digest. */
  Map<Address, Signature> signatures(List<Address> peers, Bytes32 digest);
}
