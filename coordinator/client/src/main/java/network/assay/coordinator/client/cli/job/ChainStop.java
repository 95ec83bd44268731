package network.assay.coordinator.client.cli.job;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.JobCardFold;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnTransaction;

/**
 * Stops a job with the consumer's own transaction, which needs gas but no coordinator. The escrow
 * of an attempt that no device accepted becomes the consumer's credit again. A job that is paid by
 * the second ends after a notice period.
 */
final class ChainStop {
  private static final String REFUSAL = "NOT_CANCELLED";

  private ChainStop() {}

  /**
   * Cancels or stops the job, and waits until the transaction is mined.
   *
   * @param journal the wallet's transaction journal
   * @return the transaction's hash
   * @throws ConsumerException NOT_CANCELLED with the contract's reason
   */
  static String run(
      List<URI> rpcUrls, Deployment deployment, TxSigner wallet, Path journal, long jobId) {
    return new OwnTransaction(rpcUrls, deployment, wallet, journal, REFUSAL)
        .send(contracts -> intent(contracts, jobId));
  }

  private static TxIntent intent(AssayContracts contracts, long jobId) {
    boolean metered = JobIds.isMetered(jobId);
    JobCardFold shown =
        metered ? contracts.metered().shown(jobId) : contracts.market().shown(jobId);
    JobCard card =
        shown
            .card()
            .orElseThrow(() ->
                new ConsumerException(REFUSAL, "The job is not on chain, so nothing was paid."));
    return metered
        ? contracts.metered().stop("stop/" + JobIds.text(jobId), jobId, card)
        : contracts.market().cancel("cancel/" + JobIds.text(jobId), jobId, card);
  }
}
