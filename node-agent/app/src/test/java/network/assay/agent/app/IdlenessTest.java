package network.assay.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import network.assay.agent.app.job.JobBook.JobLine;
import network.assay.contracts.client.HealthReading;
import org.junit.jupiter.api.Test;

class IdlenessTest {

  private static JobLine job(String phase) {
    return new JobLine("0x1", phase, "", "");
  }

  @Test
  void anAgentAtWorkIsNotIdle() {
    Idleness idle = Idleness.of("", false, List.of(job("EXECUTING")), 1_000, "");
    assertThat(idle.because()).isEmpty();
    assertThat(idle.waitsFor()).isEmpty();
  }

  @Test
  void reportedJobsAreWaitedForAndAreNoWork() {
    Idleness idle = Idleness.of("", false, List.of(job("REPORTED"), job("REPORTED")), 1_000, "");
    assertThat(idle.because()).isEqualTo("no order has matched its offer");
    assertThat(idle.waitsFor()).hasSize(2);
    assertThat(idle.waitsFor().getFirst()).startsWith("2 reported job(s)");
  }

  @Test
  void troubleComesFirst() {
    Idleness idle = Idleness.of("the chain is silent", true, List.of(), 0, "x");
    assertThat(idle.because()).isEqualTo("it cannot work: the chain is silent");
  }

  @Test
  void aDrainedAgentSaysHowToUndoIt() {
    assertThat(Idleness.of("", true, List.of(), 1_000, "").because()).contains("drain --undo");
    Idleness finishing = Idleness.of("", true, List.of(job("EXECUTING")), 1_000, "");
    assertThat(finishing.because()).isEmpty();
    assertThat(finishing.waitsFor())
        .containsExactly("draining: it ends when 1 job(s) are finished");
  }

  @Test
  void anOfferThatCouldNotBePublishedIsTheReason() {
    assertThat(Idleness.of("", false, List.of(), 0, "coordinator: refused").because())
        .isEqualTo("no offer is active: coordinator: refused");
  }

  @Test
  void anAgentThatStoppedSellingIsNotHealthyAndSaysWhy() {
    HealthReading refused =
        AgentService.health("", false, "coordinator: DEVICE_NOT_ACTIVE: no active device", 0);
    assertThat(refused.level()).isEqualTo(HealthReading.Level.DEGRADED);
    assertThat(refused.reason()).contains("no offer is active").contains("DEVICE_NOT_ACTIVE");
    assertThat(AgentService.health("", true, "", 2).level()).isEqualTo(HealthReading.Level.UP);
    assertThat(AgentService.health("the chain is silent", true, "", 2).level())
        .isEqualTo(HealthReading.Level.DEGRADED);
  }
}
