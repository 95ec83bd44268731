package network.assay.oracle.node.keeper;

import java.util.Optional;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.PanelCalls;
import network.assay.contracts.protocol.JobIds;
import network.assay.oracle.verify.Check;

/** Settles the bonds that the end of a case leaves behind: it settles only the first eight. */
record ChallengeBondDuty(PanelCalls panel) implements Duty {
  private static final int BONDS_SETTLED_AT_ONCE = 8;

  @Override
  public String name() {
    return "challenge-bond";
  }

  @Override
  public Optional<Check> after(AssayEvent event) {
    return event instanceof AssayEvent.VerdictChallenged challenge
            && challenge.number() > BONDS_SETTLED_AT_ONCE
        ? Optional.of(
            new Check(
                JobIds.text(challenge.jobId()) + "/" + challenge.number(), challenge.voteUntil()))
        : Optional.empty();
  }

  @Override
  public Plan plan(String subject, long nowS) {
    String[] parts = subject.split("/", 2);
    long jobId = Long.parseUnsignedLong(parts[0]);
    long number = Long.parseLong(parts[1]);
    return panel.heldBond(jobId, number).signum() == 0
        ? Plan.DONE
        : Plan.send(Call.required("settle", id -> panel.settleBond(id, jobId, number)));
  }
}
