package network.assay.agent.app.trial;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.link.GrpcOracles;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.workload.Engine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trials with the real committee.
 *
 * @param sender the agent's own, which signs as {@code payer}
 */
public record CommitteeTrials(
    AssayContracts contracts,
    GrpcOracles oracles,
    Secp256k1.PrivateKey device,
    Secp256k1.PrivateKey payer,
    TransactionSender sender)
    implements Trials {
  private static final Logger LOG = LoggerFactory.getLogger(CommitteeTrials.class);

  /** Oracles run a trial after the provider's other audits, which can take hours. */
  private static final Duration TIMEOUT = Duration.ofHours(4);

  @Override
  public Attempt prepare(ListedModel model) throws PortException {
    var committee = TrialCommittee.ask(contracts, oracles, model.id());
    var session = new TrialSession(contracts, device, payer, model);
    var _ = session.quote();
    var trial =
        new Trial(
            model,
            committee,
            session,
            line -> LOG.info("Trial of {}: {}", model.manifest().name(), line));
    return new Attempt() {
      @Override
      public List<TrialAnswer> answer(Engine engine, int failedTokens) {
        return trial.answer(engine, InferenceTier.FULL, failedTokens);
      }

      @Override
      public Optional<String> audit(List<TrialAnswer> answers)
          throws PortException, InterruptedException {
        TrialReport report = trial.auditUntilDecided(answers, sender, TIMEOUT);
        return report.passes() ? Optional.empty() : Optional.of(report.conclusion());
      }
    };
  }
}
