package network.assay.coordinator.client.cli.chat;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.support.PrintableText;
import network.assay.contracts.support.ShellWords;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Buys and prints the answers of one conversation.
 *
 * @param request the next request without its last message; each answered turn is added to it
 */
record Conversation(
    InferenceClient client,
    ObjectNode request,
    boolean audits,
    CommandSpec spec,
    boolean json,
    BooleanSupplier isInterrupted) {
  /** A message that is refused does not become part of the conversation. */
  void answer(String message) {
    ObjectNode next = request.deepCopy();
    next.withArrayProperty("messages").addObject().put("role", "user").put("content", message);
    ApiRequest plain = ApiRequest.of("/v1/chat/completions", next.toString());
    BigInteger before = client.spent();
    Completion done = client.complete(audits ? plain.audited() : plain, this::show);
    String text = done.response().at("/choices/0/message/content").asString("");
    ArrayNode messages = next.withArrayProperty("messages");
    messages.addObject().put("role", "assistant").put("content", text);
    request.set("messages", messages);
    report(done, text, client.spent().subtract(before));
  }

  /** An exception from here stops the generation. */
  private void show(ObjectNode event) {
    if (isInterrupted.getAsBoolean()) {
      throw new CancellationException();
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print(PrintableText.ofProse(event.at("/choices/0/delta/content").asString(""), "", "\n\t"));
    out.flush();
  }

  private void report(Completion done, String text, BigInteger cost) {
    Path receipt = client.receiptFolder().resolve(done.receipt().id().hex() + ".json");
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("answer", text);
    fields.put("cost", cost.toString());
    fields.put("receipt", receipt.toString());
    fields.put("response", done.response());
    Output.print(spec, json, fields, "");
    if (!json) {
      boolean isCut = done.response().at("/choices/0/finish_reason").asString("").equals("length");
      spec.commandLine()
          .getErr()
          .printf(
              "%sCost: %s. Check it with: assay verify %s --on-chain%n",
              isCut ? "The answer was cut at its limit of tokens. " : "",
              Amounts.dollars(cost),
              ShellWords.quote(receipt))
          .flush();
    }
  }
}
