package network.assay.contracts.service.dispute;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.assay.PanelCalls.Panel;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.JobIds;

/** Builds the permissionless transactions that select an appeal case's panel or close the case. */
public final class CaseSteps {
  private static final long ROUNDS_PER_WINDOW = 120;

  private final AssayContracts contracts;
  private final long voteWindowS;

  /**
   * A transaction that is due.
   *
   * @param purpose the transaction's name in the journal and the log
   */
  public record Step(String purpose, Function<String, TxIntent> intent) {}

  /** Takes the voting window from the deployment file, without an RPC request. */
  public CaseSteps(AssayContracts contracts) {
    this.contracts = contracts;
    this.voteWindowS =
        Long.parseLong(contracts.deployment().argument("DisputeCourt", "voteWindowS"));
  }

  public long voteWindowS() {
    return voteWindowS;
  }

  /** The pause between two checks of an open case. */
  public Duration round() {
    return Duration.ofSeconds(Math.clamp(voteWindowS / ROUNDS_PER_WINDOW, 1, 120));
  }

  /** Returns the transaction that the case needs at chain time {@code nowS}, if any. */
  public Optional<Step> due(Shown shown, Case lastCase, long nowS) {
    if (!lastCase.isOpen()) {
      return Optional.empty();
    }
    PanelCalls panel = contracts.panel();
    String name = JobIds.text(shown.jobId()) + "/" + lastCase.number();
    if (nowS > panel.deadlineS(lastCase)) {
      return Optional.of(new Step("close-case/" + name, id -> panel.closeCase(id, shown)));
    }
    if (lastCase.panel() != Panel.AWAITED) {
      return Optional.empty();
    }
    return panel
        .drawPanel("draw", shown)
        .map(draw ->
            new Step(
                "draw-panel/" + name,
                id -> TxIntent.call(id, draw.to().orElseThrow(), draw.data())));
  }
}
