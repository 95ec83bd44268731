package network.assay.oracle.verify;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.oracle.verify.drawn.AnsweredDraws;
import network.assay.oracle.verify.work.Band;
import network.assay.oracle.verify.work.ChatReplay;
import network.assay.oracle.verify.work.ModelRunner;

/** The rules for chat jobs. Each oracle checks the whole answer with one run of the model. */
final class ChatRules implements WorkRules {

  @Override
  public EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec) {
    return checks
        .and("WRONG_COMMIT_SEED", commit.seed().isZero(), true)
        .and("WRONG_COMMIT_OPERANDS", commit.operandRoot(), spec.inputRoot())
        .and("WRONG_COMMIT_UNITS", commit.units(), 1L)
        .and("WRONG_COMMIT_ROWS", commit.rows(), 1L)
        .and("WRONG_COMMIT_WORK", commit.workRoot(), commit.plaintextRoot());
  }

  @Override
  public Finding input(byte[] input, JobSpec spec) {
    try {
      return Finding.accepted(Conversation.parse(input).messages().size() + " messages");
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "a conversation");
    }
  }

  @Override
  public void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings) {
    Optional<ChatReplay> replay =
        ReadyModel.find(usable.spec(), models::talker, ModelRunner.Talker::precision, findings)
            .flatMap(model ->
                Band.of(usable.spec().precision())
                    .map(band ->
                        new ChatReplay(model, band, Conversation.parse(usable.bundle().input()))));
    if (replay.isEmpty()) {
      return;
    }
    WorkCommit commit = usable.bundle().workCommit();
    Map<Bytes32, Finding> read = new HashMap<>();
    AnsweredDraws.Result result =
        AnsweredDraws.judgeWhole(
            commit,
            evidence.job().device(),
            evidence.domains().market(),
            evidence.draws(),
            evidence.openings(),
            answer -> {
              Bytes32 leaf = Merkle.leaf(answer);
              return leaf.equals(commit.plaintextRoot())
                  ? read.computeIfAbsent(leaf, _ -> replay.get().judge(answer))
                  : Finding.rejected("WRONG_ANSWER", leaf, commit.plaintextRoot());
            });
    findings.add(new Checked(Check.OPENINGS, result.openings()));
    result.work().ifPresent(answer -> findings.add(new Checked(Check.ROWS, answer)));
  }
}
