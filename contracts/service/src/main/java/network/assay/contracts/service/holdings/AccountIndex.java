package network.assay.contracts.service.holdings;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/** A coordinator's index of the chain. Whatever it lacks is searched on the chain. */
public interface AccountIndex {
  AccountIndex NONE = (_, _) -> Optional.empty();

  /** The {@link OpeningEvents} up to a block, without those that had ended by then. */
  record Open(long throughBlock, List<ChainLog> logs) {}

  Optional<Open> find(Address account, long head);

  /** The events that have this job's id, oldest first. */
  default List<ChainLog> ofJob(long jobId) {
    return List.of();
  }

  /** A page of a reward ledger. The caller checks its hash. */
  default Optional<byte[]> rewardPage(Bytes32 hash) {
    return Optional.empty();
  }
}
