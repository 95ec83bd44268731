package network.assay.contracts.client.governance;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.bindings.abi.TimelockControllerAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.GovernanceRole;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * The events of proposals, roles and modules, oldest first. The contracts cannot list these, so
 * they are rebuilt from the events.
 */
public record GovernanceHistory(Deployment deployment, List<ChainLog> logs) {

  public GovernanceHistory {
    logs = List.copyOf(logs);
  }

  /** Reads the events from a block to the head, in one pass. */
  public static GovernanceHistory read(RpcEndpoints rpc, Deployment at, long fromBlock) {
    return read(rpc, at, fromBlock, Long.MAX_VALUE);
  }

  /** Reads the events of a range of blocks, including both ends. */
  public static GovernanceHistory read(
      RpcEndpoints rpc, Deployment at, long fromBlock, long toBlock) {
    return new GovernanceHistory(at, rpc.logs().between(filter(at), fromBlock, toBlock));
  }

  /** The whole history. A later call reads only the blocks that the folder lacks. */
  public static GovernanceHistory readKept(RpcEndpoints rpc, Deployment at, Path folder) {
    return new GovernanceHistory(at, rpc.logs().keptIn(folder).all(filter(at), at.deployBlock()));
  }

  /** The whole history. Empty if the endpoint's narrow log ranges would make that take too long. */
  public static Optional<GovernanceHistory> readIfAffordable(RpcEndpoints rpc, Deployment at) {
    return rpc.logs()
        .allIfAffordable(filter(at), at.deployBlock())
        .map(logs -> new GovernanceHistory(at, logs));
  }

  private static LogFilter filter(Deployment at) {
    List<Address> contracts =
        List.of(at.place("AccessManager"), at.place("TimelockController"), at.vault(), at.stake());
    return LogFilter.of(contracts)
        .events(
            TimelockControllerAbi.CallScheduled.TYPE,
            TimelockControllerAbi.CallSalt.TYPE,
            TimelockControllerAbi.CallExecuted.TYPE,
            TimelockControllerAbi.RoleGranted.TYPE,
            TimelockControllerAbi.RoleRevoked.TYPE,
            AccessManagerAbi.OperationScheduled.TYPE,
            AccessManagerAbi.OperationExecuted.TYPE,
            AccessManagerAbi.OperationCanceled.TYPE,
            AccessManagerAbi.RoleGranted.TYPE,
            AccessManagerAbi.RoleRevoked.TYPE,
            AccessManagerAbi.TargetFunctionRoleUpdated.TYPE,
            TokenVaultAbi.ModuleAdded.TYPE,
            StakeManagerAbi.StakeModuleAdded.TYPE);
  }

  /** One contract's events of one type. */
  public <E> List<E> events(Address contract, EventType<E> type) {
    return logsOf(contract).flatMap(log -> log.decode(type).stream()).toList();
  }

  Stream<ChainLog> logsOf(Address contract) {
    return logs.stream().filter(log -> log.address().equals(contract.hex()));
  }

  /** The accounts that have a role now. The history must start at the deployment. */
  public Set<Address> holders(GovernanceRole role) {
    return holdersByRole(role.contract(deployment)).getOrDefault(role.id(), Set.of());
  }

  public Map<Bytes32, Set<Address>> holdersByRole(Address contract) {
    Map<Bytes32, Set<Address>> roles = new LinkedHashMap<>();
    Function<Bytes32, Set<Address>> holders =
        id -> roles.computeIfAbsent(id, _ -> new LinkedHashSet<>());
    for (ChainLog log : logsOf(contract).toList()) {
      log.decode(TimelockControllerAbi.RoleGranted.TYPE)
          .ifPresent(e -> holders.apply(e.role()).add(e.account()));
      log.decode(TimelockControllerAbi.RoleRevoked.TYPE)
          .ifPresent(e -> holders.apply(e.role()).remove(e.account()));
      log.decode(AccessManagerAbi.RoleGranted.TYPE)
          .ifPresent(e -> holders.apply(GovernanceRole.idOf(e.roleId())).add(e.account()));
      log.decode(AccessManagerAbi.RoleRevoked.TYPE)
          .ifPresent(e -> holders.apply(GovernanceRole.idOf(e.roleId())).remove(e.account()));
    }
    return roles;
  }

  /**
   * What the timelock has executed. A call through the access manager is given as the inner call.
   */
  public List<ContractCall> executedCalls() {
    return logsOf(deployment.place("TimelockController"))
        // Whatever an oversized call changed is reported as unexplained.
        .filter(log -> log.data().length() / 2 <= ContractCall.BYTES_MAX)
        .flatMap(log -> log.decode(TimelockControllerAbi.CallExecuted.TYPE).stream())
        .map(event -> ContractCall.of(event.target(), event.data()))
        .map(call -> call.forwardedBy(deployment.place("AccessManager")).orElse(call))
        .toList();
  }
}
