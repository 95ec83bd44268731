package network.assay.oracle.node.keeper;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.oracle.verify.Check;

/** Carries out the burn and the payment to insurance that slashes and penalties leave pending. */
record SlashedFundsDuty(MoneyCalls money) implements Duty {
  /** Slashes of inference bonds are not followed, and are found by this check. */
  private static final long IDLE_S = 3_600;

  @Override
  public String name() {
    return "slashed-funds";
  }

  @Override
  public boolean isRecurring() {
    return true;
  }

  @Override
  public Optional<Check> after(AssayEvent event) {
    return event instanceof AssayEvent.JobSlashed || event instanceof AssayEvent.JobPenalised
        ? Optional.of(Check.NETWORK_NOW)
        : Optional.empty();
  }

  @Override
  public Plan plan(String subject, long nowS) {
    MoneyCalls.Slashed slashed = money.slashedNotFlushed();
    BigInteger amount = slashed.toBurn().add(slashed.toInsurance());
    return amount.signum() == 0
        ? Plan.waitUntil(nowS + IDLE_S)
        : new Plan(List.of(Call.collecting("flush", money::flushSlashed, amount)), nowS + IDLE_S);
  }
}
