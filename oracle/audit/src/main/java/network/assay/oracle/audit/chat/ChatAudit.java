package network.assay.oracle.audit.chat;

import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.verify.Finding;

/**
 * The steps of a chat audit, with any source of logits.
 *
 * @param eightBit used only before a rejection, and only if the manifest has reference weights
 */
public record ChatAudit(
    Manifest manifest,
    boolean hasExperts,
    ChatCodec codec,
    Judge.Model model,
    Judge.Model eightBit) {
  public Judge.Result measure(Call call, Answer answer) {
    Finding exact = codec.check(call, answer);
    if (!exact.holds()) {
      return Judge.Result.of(exact);
    }
    Transcript transcript = Transcript.decode(answer.transcript()).orElseThrow();
    Sampling sampling = Sampling.of(codec.prompt(call), call.nonce(), transcript.sampler());
    Judge judge =
        new Judge(Bands.of(manifest, call.rules().tier()).routed(hasExperts), sampling, transcript);
    Judge.Model run =
        sampling.sampler().isVllm() && !sampling.grammar().isEmpty()
            ? rerun ->
                new VllmMask(transcript, codec.vocabulary()::masksDiffer)
                    .apply(model.evaluate(rerun))
            : model;
    try {
      return manifest.hasReference() ? judge.decide(run, eightBit) : judge.decide(run);
    } catch (ModelException failure) {
      return Judge.Result.of(Finding.inconclusive(String.valueOf(failure.getMessage())));
    }
  }
}
