package network.assay.oracle.node.keeper;

import java.util.Optional;
import network.assay.contracts.client.assay.InsuranceCalls;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.oracle.verify.Check;

/** Pays the covers of jobs that ended by their provider's fault, and closes expired covers. */
record InsuranceDuty(InsuranceCalls pool) implements Duty {
  @Override
  public String name() {
    return "insurance";
  }

  @Override
  public Optional<Check> after(ChainLog log) {
    return pool.decode(log)
        .map(due -> new Check(JobIds.text(due.jobId()) + "/" + due.buyer().hex(), due.dueS()));
  }

  @Override
  public Plan plan(String subject, long nowS) {
    String[] parts = subject.split("/", 2);
    long jobId = Long.parseUnsignedLong(parts[0]);
    Address buyer = Address.fromHex(parts[1]);
    InsuranceCalls.Cover cover = pool.cover(jobId, buyer);
    return switch (cover.state()) {
      case NONE, PAID, CLOSED -> Plan.DONE;
      case ACTIVE ->
          nowS <= cover.untilS()
              ? Plan.waitUntil(cover.untilS() + 1)
              : Plan.send(
                  Call.collecting("close", id -> pool.close(id, jobId, buyer), cover.premium()));
      case FAULTED -> {
        long finalS = pool.payoutFinalS(jobId, nowS);
        yield nowS < finalS
            ? Plan.waitUntil(finalS)
            : Plan.send(Call.paying("pay", id -> pool.pay(id, jobId, buyer), cover.payout()));
      }
    };
  }
}
