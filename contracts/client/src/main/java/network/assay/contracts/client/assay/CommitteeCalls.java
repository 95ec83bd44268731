package network.assay.contracts.client.assay;

import java.util.List;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;

/** Calls the OracleCommittee contract, which stores the oracles' keys for each epoch. */
public final class CommitteeCalls {
  private final ContractReader reader;
  private final Address contract;

  CommitteeCalls(ContractReader reader, Address contract) {
    this.reader = reader;
    this.contract = contract;
  }

  public long currentEpoch() {
    return reader.read(contract, OracleCommitteeAbi.currentEpoch());
  }

  /** The committee of an epoch; it never changes. */
  public Committee committee(long epoch) {
    var seats = reader.read("committee " + epoch, contract, OracleCommitteeAbi.committeeOf(epoch));
    return new Committee(
        epoch, Bounds.atMost(seats.n(), seats.keys()), Bounds.atMost(seats.n(), seats.pins()));
  }

  public Bytes32 epochDigest(long epoch) {
    return reader.read(contract, OracleCommitteeAbi.epochDigest(epoch));
  }

  public boolean isRemoved(Address key) {
    return reader.read(contract, OracleCommitteeAbi.isRemoved(key));
  }

  /** Installs the committee for new jobs. It must be sent through {@link GovernanceCalls}. */
  public TxIntent rotate(String id, List<Address> keys, List<Bytes32> pins) {
    return TxIntent.call(id, contract, OracleCommitteeAbi.rotate(keys, pins).data());
  }

  /**
   * Permanently invalidates a key's signatures in all epochs. It must be sent through {@link
   * GovernanceCalls}.
   */
  public TxIntent removeKey(String id, Address key) {
    return TxIntent.call(id, contract, OracleCommitteeAbi.removeKey(key).data());
  }
}
