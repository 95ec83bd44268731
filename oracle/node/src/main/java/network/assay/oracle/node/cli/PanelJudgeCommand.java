package network.assay.oracle.node.cli;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls.Appeal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.ResultComplaint;
import network.assay.contracts.service.BoundedHttp;
import network.assay.oracle.node.cli.OperatorAccess.Session;
import network.assay.oracle.node.config.ConfiguredFiles;
import network.assay.oracle.node.dispute.AppealVerifier;
import network.assay.oracle.node.dispute.ManualVotes;
import network.assay.oracle.node.dispute.ManualVotes.Ruling;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.replay.OnnxModelRunner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Verifies an appealed job automatically, and votes if the outcome is clear. */
@Command(
    name = "judge",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Verify an appealed job again, and vote if the outcome is clear. Otherwise, print"
          + " what to examine.",
      "For a complaint, the result is decrypted with the key that the consumer "
          + "published and compared with the device's commitment. For other appeals, the "
          + "committee's evidence is verified again."
    })
final class PanelJudgeCommand implements Runnable {
  @ParentCommand private PanelCommand panel = new PanelCommand();

  @Parameters(paramLabel = "JOB", description = "The job id, as shown by 'panel ls'.")
  private String job = "";

  @Mixin private PanelOptions options = new PanelOptions();

  @Option(
      names = "--evidence",
      paramLabel = "FILE",
      description = "Evidence that a committee member exported with 'assay oracle panel evidence'.")
  private @Nullable Path evidence;

  @Option(
      names = "--coordinator",
      paramLabel = "URL",
      defaultValue = "${ASSAY_COORDINATOR:-http://127.0.0.1:8480}",
      description =
          "Coordinator that has the receipt and the encrypted result (or "
              + "$ASSAY_COORDINATOR). Default: ${DEFAULT-VALUE}.")
  private URI coordinator = URI.create("http://127.0.0.1:8480");

  @Option(
      names = "--receipt",
      paramLabel = "FILE",
      description = "Read the job's receipt from this file instead.")
  private @Nullable Path receipt;

  @Option(
      names = "--ciphertext",
      paramLabel = "FILE",
      description = "Read the encrypted result from this file instead.")
  private @Nullable Path ciphertext;

  @Override
  public void run() {
    panel.vote(options, job, this::ruling);
  }

  private Ruling ruling(Session session, ManualVotes votes, Appeal appeal) {
    Optional<ResultComplaint> complaint = appeal.challenge().complaint();
    return complaint.isPresent()
        ? ofResult(votes, appeal, complaint.get())
        : ofWork(session, appeal, votes.shown(appeal));
  }

  private Ruling ofWork(Session session, Appeal appeal, Shown shown) {
    Path from = evidence;
    if (from == null) {
      throw AppealVerifier.byHand(
          shown,
          "the whole job is challenged, which needs evidence: give --evidence FILE, which any operator of the"
              + " job's committee can write with assay oracle panel evidence");
    }
    try (OnnxModelRunner models = new OnnxModelRunner()) {
      return new AppealVerifier(session.rpc(), session.contracts())
          .judge(
              appeal,
              shown,
              file(from, AppealEvidence.BYTES_MAX),
              ConfiguredFiles.verifier(session.config(), models)::assess);
    } catch (IOException e) {
      throw new OracleProblem("Cannot vote without the evidence: " + e.getMessage(), e);
    }
  }

  private Ruling ofResult(ManualVotes votes, Appeal appeal, ResultComplaint complaint) {
    String at = "/v1/jobs/" + JobIds.text(appeal.challenge().jobId());
    try {
      return votes.judge(
          appeal,
          complaint,
          bytes(receipt, coordinator.resolve(at + "/receipt"), Receipt.BYTES_MAX),
          bytes(
              ciphertext,
              coordinator.resolve(at + "/result"),
              EvidenceBundle.CIPHERTEXT_BYTES_MAX));
    } catch (IOException e) {
      throw new OracleProblem(
          "a vote needs the receipt and the sealed result, and one is unavailable: "
              + e.getMessage()
              + ". Obtain it elsewhere, and give --receipt FILE or --ciphertext FILE",
          e);
    }
  }

  private static byte[] bytes(@Nullable Path file, URI from, int bytesMax) throws IOException {
    if (file != null) {
      return file(file, bytesMax);
    }
    try (BoundedHttp http = new BoundedHttp(PanelOptions.TIMEOUT, bytesMax)) {
      BoundedHttp.Answer answer = http.get(from);
      if (!answer.isOk()) {
        throw new IOException(from + " answers " + answer.status());
      }
      return answer.body().toArray();
    }
  }

  private static byte[] file(Path file, int bytesMax) throws IOException {
    if (Files.size(file) > bytesMax) {
      throw new IOException(file + " is larger than " + bytesMax + " bytes");
    }
    return Files.readAllBytes(file);
  }
}
