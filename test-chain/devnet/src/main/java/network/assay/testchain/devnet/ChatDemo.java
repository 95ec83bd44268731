package network.assay.testchain.devnet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.Manifest;
import tools.jackson.databind.json.JsonMapper;

/**
 * The demo's chat: a consumer asks an honest provider and one that sells 4-bit weights as 8-bit. It
 * requests an audit of both responses, because the oracles sample only 3 %.
 */
final class ChatDemo {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private record Question(String provider, String role, String text, AuditState expected) {}

  private static final List<Question> QUESTIONS =
      List.of(
          new Question(
              "honest",
              "the honest provider",
              "What is the capital of France? Answer in one sentence.",
              AuditState.PASSED),
          new Question(
              "cheat",
              "a cheat that sells 4-bit weights as 8-bit",
              "Explain in two sentences why the sky is blue.",
              AuditState.FAILED));

  private final Devnet devnet;
  private final Manifest model;
  private final Progress progress;
  private final List<String> failures;

  ChatDemo(Devnet devnet, Manifest model, Progress progress, List<String> failures) {
    this.devnet = devnet;
    this.model = model;
    this.progress = progress;
    this.failures = failures;
  }

  List<DemoReport.ChatRow> run() {
    devnet.list(model);
    progress.say("Registered " + model.name() + " (" + model.precision() + ") on chain.");
    try (InferenceClient client = devnet.inferenceClient("chat-consumer").open()) {
      List<Completion> answers = QUESTIONS.stream().map(question -> ask(client, question)).toList();
      List<DemoReport.ChatRow> rows = new ArrayList<>();
      for (int i = 0; i < answers.size(); i++) {
        rows.add(audited(client, QUESTIONS.get(i), answers.get(i)));
      }
      return rows;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Completion ask(InferenceClient client, Question question) {
    devnet.awaitTokenOffer(client, question.provider(), model.name());
    String body =
        JsonMapper.shared()
            .writeValueAsString(
                Map.of(
                    "model",
                    model.name(),
                    "messages",
                    List.of(Map.of("role", "user", "content", question.text())),
                    "temperature",
                    0.3,
                    "seed",
                    1,
                    "max_tokens",
                    48,
                    "stream",
                    true));
    ApiRequest request =
        ApiRequest.of("/v1/chat/completions", body)
            .audited()
            .pinnedTo(devnet.deviceAddress(question.provider()));
    progress.say("The consumer asks " + question.role() + ": " + question.text());
    Completion answer =
        client.complete(
            request, event -> progress.stream(event.at("/choices/0/delta/content").asString("")));
    InferenceResponse bill = answer.receipt().response().message();
    progress.say(
        "%d input and %d output tokens and their audit cost %s."
            .formatted(
                bill.inputTokens(),
                bill.outputTokens(),
                DemoReport.dollars(bill.total().toString())));
    return answer;
  }

  private DemoReport.ChatRow audited(InferenceClient client, Question question, Completion answer) {
    InferenceResponse bill = answer.receipt().response().message();
    Waiting.until(
        "the audit of \"" + question.provider() + "\"",
        LIMIT,
        () -> client.receipt(bill.request()).audit().state() != AuditState.PENDING);
    InferenceReceipt receipt = client.receipt(bill.request());
    AuditState state = receipt.audit().state();
    boolean refunded = devnet.contracts().inference().failure(bill.request()) != 0;
    progress.say(
        "Oracles re-ran the answer of "
            + question.role()
            + ": "
            + state.jsonName()
            + "."
            + (refunded
                ? " The price is refunded, and the cheat forfeits at least 1.5 times as much."
                : ""));
    if (state != question.expected() || refunded != (state == AuditState.FAILED)) {
      failures.add(
          "The audit of \""
              + question.provider()
              + "\" ended as "
              + state.jsonName()
              + ", not as "
              + question.expected().jsonName()
              + ".");
    }
    return new DemoReport.ChatRow(
        question.provider(),
        model.name(),
        question.text(),
        answer.response().at("/choices/0/message/content").asString(""),
        bill.inputTokens(),
        bill.outputTokens(),
        bill.total().toString(),
        state.jsonName(),
        refunded ? bill.amount().toString() : "0",
        save(question, receipt));
  }

  private String save(Question question, InferenceReceipt receipt) {
    Path file =
        DevnetFiles.made(devnet.layout().receipts())
            .resolve("chat-" + question.provider() + ".json");
    try {
      return Files.write(file, receipt.toJson()).toString();
    } catch (IOException e) {
      throw new DevnetException("The receipt " + file + " cannot be written.", e);
    }
  }
}
