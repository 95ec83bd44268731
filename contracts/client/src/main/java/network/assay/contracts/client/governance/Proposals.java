package network.assay.contracts.client.governance;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.TimelockControllerAbi;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.governance.Proposal.State;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/** Reads proposals: their calls from the events, and their state from the contracts. */
public final class Proposals {
  /** The timelock's timestamp of an executed operation. */
  private static final long EXECUTED_MARK = 1;

  private final RpcEndpoints rpc;
  private final Deployment at;
  private final ContractReader reader;
  private final Address timelock;
  private final Address manager;
  private final CallText text;

  public Proposals(RpcEndpoints rpc, Deployment at) {
    this.rpc = rpc;
    this.at = at;
    this.reader = new ContractReader(rpc);
    this.timelock = at.place("TimelockController");
    this.manager = at.place("AccessManager");
    this.text = new CallText(at);
  }

  /** Every proposal that was scheduled in this history, oldest first. */
  public List<Proposal> all(GovernanceHistory history) {
    Map<String, Supplier<Proposal>> byId = new LinkedHashMap<>();
    for (ChainLog log : history.logs()) {
      if (isFrom(log, timelock, TimelockControllerAbi.CallScheduled.TYPE)) {
        byId.put(log.topics().get(1), () -> timelocked(history, log));
      } else if (isFrom(log, manager, AccessManagerAbi.OperationScheduled.TYPE)) {
        byId.put(log.topics().get(1), () -> scheduled(history, log));
      }
    }
    return byId.entrySet().stream()
        .map(each -> decoded(Bytes32.fromHex(each.getKey()), each.getValue()))
        .toList();
  }

  /**
   * The timelock's pending proposals that were scheduled with less than this delay, oldest first.
   * They never expire, so they would escape a delay that was raised later. A role's operations in
   * the access manager have their own delay and expire, so they are left out.
   */
  public List<Proposal> pendingWithDelayBelow(GovernanceHistory history, long delayS) {
    // A cancelled proposal can be scheduled again, so only its latest event counts.
    Map<Bytes32, ChainLog> latest = new LinkedHashMap<>();
    history
        .logsOf(timelock)
        .filter(log -> log.is(TimelockControllerAbi.CallScheduled.TYPE))
        .forEach(log -> latest.put(Bytes32.fromHex(log.topics().get(1)), log));
    return latest.entrySet().stream()
        .filter(each -> delayOf(each.getValue()).compareTo(BigInteger.valueOf(delayS)) < 0)
        .map(each -> decoded(each.getKey(), () -> timelocked(history, each.getValue())))
        .filter(Proposal::isPending)
        .toList();
  }

  /** Reads the event's fifth word, because an oversized call cannot be decoded. */
  private static BigInteger delayOf(ChainLog scheduled) {
    return new BigInteger(scheduled.data().substring(2 + 4 * 64, 2 + 5 * 64), 16);
  }

  /** An oversized proposal must not hide the others, or escape being cancelled. */
  private Proposal decoded(Bytes32 id, Supplier<Proposal> decoder) {
    try {
      return decoder.get();
    } catch (ProtocolException tooLarge) {
      long readyAtS =
          Math.max(dueInTimelock(id), reader.read(manager, AccessManagerAbi.getSchedule(id)));
      return new Proposal(
          id,
          readyAtS == EXECUTED_MARK ? State.EXECUTED : state(readyAtS, State.CANCELLED),
          readyAtS,
          List.of("WARNING: its calls are too large to decode, and could do anything."),
          Optional.empty(),
          Optional.empty(),
          cancelInTimelock(id));
    }
  }

  private ContractCall cancelInTimelock(Bytes32 id) {
    return new ContractCall(timelock, TimelockControllerAbi.cancel(id));
  }

  private static boolean isFrom(ChainLog log, Address contract, EventType<?> event) {
    return log.address().equals(contract.hex()) && log.is(event);
  }

  /**
   * Finds a pending proposal by reading the events of one second, which is derived from its due
   * time and the usual delay. Empty if it was scheduled with another delay.
   */
  public Optional<Proposal> findPending(Bytes32 id) {
    long readyAtS = dueInTimelock(id);
    long delayS = Bounds.narrow(63, reader.read(timelock, TimelockControllerAbi.getMinDelay()));
    if (readyAtS == 0) {
      readyAtS = reader.read(manager, AccessManagerAbi.getSchedule(id));
      delayS = Long.parseLong(at.argument("Governance", "rotationDelayS"));
    }
    if (readyAtS <= EXECUTED_MARK) {
      return Optional.empty();
    }
    long first = BlockSearch.lastUpTo(rpc, readyAtS - delayS - 1) + 1;
    // Several blocks can share a timestamp: four on Arbitrum.
    long last = Math.min(BlockSearch.lastUpTo(rpc, readyAtS - delayS), first + 4);
    if (last < first) {
      return Optional.empty();
    }
    List<ChainLog> logs = rpc.logs().between(LogFilter.of(List.of(timelock, manager)), first, last);
    return all(new GovernanceHistory(at, logs)).stream()
        .filter(proposal -> proposal.id().equals(id) && proposal.isPending())
        .findFirst();
  }

  /** The operation whose last call this event announced. */
  private Proposal timelocked(GovernanceHistory history, ChainLog last) {
    Bytes32 id = Bytes32.fromHex(last.topics().get(1));
    List<ContractCall> calls = new ArrayList<>();
    List<BigInteger> values = new ArrayList<>();
    Bytes32 predecessor = Bytes32.ZERO;
    List<ChainLog> logs = about(history, timelock, id);
    for (ChainLog log : logs) {
      var event = log.decode(TimelockControllerAbi.CallScheduled.TYPE).orElse(null);
      if (event != null && event.index().equals(BigInteger.valueOf(calls.size()))) {
        values.add(event.value());
        calls.add(ContractCall.of(event.target(), event.data()));
        predecessor = event.predecessor();
      }
    }
    Bytes32 salt =
        logs.stream()
            .flatMap(log -> log.decode(TimelockControllerAbi.CallSalt.TYPE).stream())
            .map(TimelockControllerAbi.CallSalt::salt)
            .findFirst()
            .orElse(Bytes32.ZERO);
    TimelockBatch batch = new TimelockBatch(calls, values, predecessor, salt);
    String execute = batch.id().equals(id) ? batch.execute() : batch.executeSingle();
    if (!TimelockBatch.idOf(execute).equals(id)) {
      throw new GovernanceException(
          "The endpoint returned events that do not match the proposal " + id + ". Try another.");
    }
    return timelocked(batch, execute, State.CANCELLED);
  }

  /** The state of an operation, whether or not it is scheduled. */
  Proposal timelocked(TimelockBatch batch) {
    return timelocked(batch, batch.execute(), State.UNPROPOSED);
  }

  private Proposal timelocked(TimelockBatch batch, String execute, State ifUnknown) {
    Bytes32 id = TimelockBatch.idOf(execute);
    long readyAtS = dueInTimelock(id);
    List<String> descriptions = new ArrayList<>();
    for (int i = 0; i < batch.calls().size(); i++) {
      BigInteger wei = batch.valuesWei().get(i);
      descriptions.add(
          text.of(batch.calls().get(i))
              + (wei.signum() == 0 ? "" : " It sends " + Units.eth(wei) + "."));
    }
    if (!batch.predecessor().equals(Bytes32.ZERO)) {
      descriptions.add("The proposal " + batch.predecessor() + " must be executed first.");
    }
    boolean executed = readyAtS == EXECUTED_MARK;
    return new Proposal(
        id,
        executed ? State.EXECUTED : state(readyAtS, ifUnknown),
        executed ? 0 : readyAtS,
        descriptions,
        Optional.empty(),
        Optional.of(new ContractCall(timelock, execute)),
        cancelInTimelock(id));
  }

  private Proposal scheduled(GovernanceHistory history, ChainLog log) {
    var event = log.decode(AccessManagerAbi.OperationScheduled.TYPE).orElseThrow();
    State ended = State.EXPIRED;
    for (ChainLog each : about(history, manager, event.operationId())) {
      if (each.is(AccessManagerAbi.OperationScheduled.TYPE)) {
        ended = State.EXPIRED;
      } else if (each.is(AccessManagerAbi.OperationExecuted.TYPE)) {
        ended = State.EXECUTED;
      } else if (each.is(AccessManagerAbi.OperationCanceled.TYPE)) {
        ended = State.CANCELLED;
      }
    }
    return scheduled(event.caller(), ContractCall.of(event.target(), event.data()), ended);
  }

  /** The state of a role's operation. The manager forgets it once it has ended. */
  Proposal scheduled(Address caller, ContractCall call, State ifUnknown) {
    String cancel = AccessManagerAbi.cancel(caller, call.target(), call.bytes()).data();
    // The manager's id is also the hash of these three arguments.
    Bytes32 id = TimelockBatch.idOf(cancel);
    long readyAtS = reader.read(manager, AccessManagerAbi.getSchedule(id));
    return new Proposal(
        id,
        state(readyAtS, ifUnknown),
        readyAtS,
        List.of(text.of(call)),
        Optional.of(caller),
        Optional.of(call.through(manager)),
        new ContractCall(manager, cancel));
  }

  private State state(long readyAtS, State ifUnknown) {
    if (readyAtS == 0) {
      return ifUnknown;
    }
    long nowS = rpc.read("the head", RpcNode::head).timestampS();
    return readyAtS <= nowS ? State.READY : State.WAITING;
  }

  private static List<ChainLog> about(GovernanceHistory history, Address contract, Bytes32 id) {
    return history
        .logsOf(contract)
        .filter(log -> log.topics().size() > 1 && log.topics().get(1).equals(id.hex()))
        .toList();
  }

  /** A proposer chooses the delay, so the time is capped at what can be printed as a date. */
  private long dueInTimelock(Bytes32 id) {
    BigInteger dueS = reader.read(timelock, TimelockControllerAbi.getTimestamp(id));
    return dueS.min(BigInteger.ONE.shiftLeft(48)).longValueExact();
  }
}
