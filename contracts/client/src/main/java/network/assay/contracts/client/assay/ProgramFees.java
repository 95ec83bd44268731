package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import network.assay.contracts.bindings.abi.TestDollarAbi;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.OracleFees;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.ProgramManifest;

/** The verification fees of one job of a program, on chain. */
public record ProgramFees(
    AssayContracts contracts,
    ProgramManifest program,
    ProgramJob job,
    Bytes32 inputRoot,
    Address consumer,
    OracleFees fees) {
  /** Throws {@link ProtocolException} if the fee is malformed, or expires before the order. */
  public static ProgramFees of(
      AssayContracts contracts, ProgramManifest program, Order order, JobSpec spec) {
    ProgramJob job = ProgramJob.of(spec);
    OracleFees fees = OracleFees.parse(job.fee());
    if (fees.validBefore() <= order.orderDeadline()) {
      throw new ProtocolException(
          "FEE_UNPAID", "a fee that outlasts the order's deadline", fees.validBefore());
    }
    return new ProgramFees(contracts, program, job, spec.inputRoot(), order.consumer(), fees);
  }

  /** An oracle without an operator is paid at its key's address. */
  public OracleFees.Transfer transfer(Address oracle) {
    Address operator = contracts.oracleStake().bond(oracle).operator();
    return new OracleFees.Transfer(
        fees.payer(),
        operator.isZero() ? oracle : operator,
        BigInteger.valueOf(program.feePerOracle()),
        fees.validBefore(),
        fees.nonce(consumer, job, inputRoot, oracle));
  }

  /**
   * A used nonce proves no payment, so this reads the transfer that follows it in the token's log.
   */
  public boolean isPaid(Address oracle) {
    OracleFees.Transfer fee = transfer(oracle);
    if (!contracts.money().authorizationUsed(fee.from(), fee.nonce())) {
      return false;
    }
    RpcEndpoints rpc = contracts.rpc();
    LogFilter filter =
        LogFilter.of(List.of(contracts.deployment().token()))
            .events(TestDollarAbi.AuthorizationUsed.TYPE, TestDollarAbi.Transfer.TYPE)
            .about("0x" + "0".repeat(24) + fee.from().hex().substring(2));
    return rpc
        .logs()
        .between(
            filter,
            Math.max(0, BlockSearch.lastUpTo(rpc, fee.validBefore() - OracleFees.VALID_S)),
            BlockSearch.lastUpTo(rpc, fee.validBefore()))
        .stream()
        .gather(Gatherers.windowSliding(2))
        .anyMatch(pair ->
            pair.getFirst()
                    .decode(TestDollarAbi.AuthorizationUsed.TYPE)
                    .filter(used -> used.nonce().equals(fee.nonce()))
                    .isPresent()
                && pair.getLast()
                    .decode(TestDollarAbi.Transfer.TYPE)
                    .equals(
                        Optional.of(
                            new TestDollarAbi.Transfer(fee.from(), fee.to(), fee.value()))));
  }
}
