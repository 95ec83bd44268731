package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.testchain.devnet.Devnet;

/** A wallet asks a checkpoint through the second router. Provider and oracles run it on vLLM. */
final class CheckpointQuestions {
  private static final String PROMPT =
      "Paris is the capital of France. What is the capital of France?";

  private final Devnet devnet;
  private final Bytes32 model;
  private final AnswerCalls router;
  private final OwnTransaction wallet;

  CheckpointQuestions(Devnet devnet, String modelName) {
    Secp256k1.PrivateKey key = devnet.layout().key("asker");
    devnet.addProviders(List.of(), List.of(key.address()));
    devnet.sendGasMoney(key.address());
    this.devnet = devnet;
    this.model = new ModelCatalog(devnet.contracts()).find(modelName).orElseThrow().id();
    this.router = AnswerCalls.second(devnet.contracts()).orElseThrow();
    this.wallet =
        new OwnTransaction(
            List.of(devnet.chain().rpc()),
            devnet.contracts().deployment(),
            KeySigner.of(key),
            devnet.layout().folder().resolve("asker.db"),
            "REFUSED");
  }

  void assertChoicesAndATextAreAnswered() {
    ModelAnswer text = ask(ModelQuestion.text(model, PROMPT, 40));
    ModelAnswer last = ask(ModelQuestion.choice(model, PROMPT, List.of("Rome", "Paris")));
    ModelAnswer first = ask(ModelQuestion.choice(model, PROMPT, List.of("Paris", "Rome")));

    assertThat(text.text()).contains("Paris");
    assertThat(List.of(last, first))
        .extracting(ModelAnswer::status)
        .containsOnly(ModelAnswer.Status.DECIDED);
    assertThat(List.of(last, first)).extracting(ModelAnswer::number).containsExactly(1L, 0L);
    // The oracles answer in a provider's place after 30 s, which a busy machine can exceed once.
    assertThat(List.of(last, first)).anyMatch(answer -> !answer.provider().isZero());
  }

  private ModelAnswer ask(ModelQuestion content) {
    ModelQuestion question = content.under(AnswerRule.secondRouter(0));
    String id = UUID.randomUUID().toString();
    var _ =
        wallet.send(
            at -> at.money().approve(id + "/approve", router.address(), router.feeOf(question)));
    String transaction = wallet.send(_ -> router.ask(id, question));
    var receipt = devnet.rpc().read("the question", node -> node.receipt(transaction));
    AnswerCalls.Asked asked = router.questionsIn(receipt.orElseThrow().logs()).getFirst();
    AnswerCalls.Delivered delivered =
        Steps.polling("the answer to " + asked.id())
            .atMost(Duration.ofSeconds(router.timeoutS()))
            .until(() -> router.delivered(asked.id(), asked.block()), Optional::isPresent)
            .orElseThrow();
    System.out.println(delivered);
    return delivered.answer();
  }
}
