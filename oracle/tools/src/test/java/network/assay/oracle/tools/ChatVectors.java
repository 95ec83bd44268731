package network.assay.oracle.tools;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.request.RequestCleaner;
import network.assay.oracle.inference.chat.request.ToolCall;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The cases of contracts/vectors/chat-receipts.jsonl. No verifier computes their expected results.
 */
final class ChatVectors {
  private static final String OPEN_PROMPT = "undecided signedBytes answer";
  private static final String TOOLS =
      ",'reasoning_effort':'low','tools':[{'type':'custom','custom':{'name':'shell'}},"
          + "{'type':'function','function':{'name':'look','parameters':{'type':'object','properties':{'city':{'type':'string'}}}}}]";
  private static final ToolCall LOOK =
      new ToolCall("look", "{\"city\": \"Rome \\\"} and the towns around it\"}");
  private static final ToolCall SHELL = new ToolCall("shell", "{\"input\": \"ls\\n\\u00e9\"}");
  private static final String MARKUP =
      "<think>Hmm\n</think>\n\nWait.\n" + LOOK.text() + "\n" + SHELL.text();
  static final SignedChat PLAIN = complete("", "It is, of course, Paris 🗼");
  private static final SignedChat CALLS = complete(TOOLS, MARKUP);
  private static final SignedChat CHECKPOINT =
      SignedChat.of(
          TOOLS,
          CALLS.output().parsedAs(new ParsedAnswer("Hmm", "Wait.", List.of(LOOK, SHELL)), 1));

  private final List<ObjectNode> cases = new ArrayList<>();

  private ChatVectors() {}

  static List<ObjectNode> all() {
    var vectors = new ChatVectors();
    vectors.honestAnswers();
    vectors.editedAnswers();
    vectors.editedStreams();
    vectors.revisedStreams();
    vectors.prompts();
    vectors.translations();
    vectors.models();
    vectors.receipts();
    vectors.networks();
    return vectors.cases;
  }

  private static SignedChat complete(String fields, String text) {
    return SignedChat.of(fields, new ChatOutput(text, ChatOutput.Finish.STOP));
  }

  private void honestAnswers() {
    honest("text", PLAIN);
    honest("reasoning and calls", CALLS);
    honest("a checkpoint's message", CHECKPOINT);
    honest("a required call", complete(TOOLS + ",'tool_choice':'required'", LOOK.text()));
    honest("markup that nobody asked for", complete("", MARKUP));
    honest("a deposit's turn", SignedChat.of("", PLAIN.output().withCachedTokens(2)));
    for (String end : List.of("<thi", "</thi", "<tool_", "loo", "Rome", "u00")) {
      String text = MARKUP.substring(0, MARKUP.indexOf(end) + end.length());
      honest("cut at " + end, SignedChat.of(TOOLS, new ChatOutput(text, ChatOutput.Finish.LENGTH)));
    }
    for (String input : List.of("5", "[5]")) {
      var call = new ToolCall("shell", "{\"input\": " + input + "}");
      ChatOutput output =
          new ChatOutput(call.text(), ChatOutput.Finish.STOP)
              .parsedAs(new ParsedAnswer("", "", List.of(call)), 0);
      honest("the custom input " + input, SignedChat.of(TOOLS, output));
    }
    add("a list of chunks", CALLS.streamed().parts(), "accepted signedBytes answer");
  }

  private void honest(String name, SignedChat chat) {
    String expected = "accepted signedBytes answer prompt";
    add(name, chat.response(), expected).set("request", chat.request());
    add(name + ", streamed", chat.streamed().response(), expected)
        .set("request", chat.streamed().request());
  }

  private void editedAnswers() {
    edit("other content", PLAIN, "Paris", "Lyon");
    edit("leading space", PLAIN, "It is", " It is");
    edit("other reasoning", CALLS, "Hmm", "Aha");
    edit("another tool", CALLS, "'look'", "'send'");
    edit("other arguments", CALLS, "Rome", "Oslo");
    edit("other custom input", CALLS, "'ls", "'rm");
    edit("a checkpoint's other content", CHECKPOINT, "Wait.", "Go.");
    edit("a checkpoint's other arguments", CHECKPOINT, "Rome", "Oslo");
    edit("another finish reason", PLAIN, "'stop'", "'length'");
    edit("another role", PLAIN, "assistant", "system");
    edit("an added refusal", PLAIN, "'refusal':null", "'refusal':'No'");
    edit("an added choice", PLAIN, "'choices':[", "'choices':[{'index':0,'message':{}},");
    edit("a repeated field", PLAIN, "'content':", "'content':'Lyon','content':");
    add("no signed bytes", PLAIN.response().replace("signed", "other"), "undecided");
  }

  private void editedStreams() {
    SignedChat stream = PLAIN.streamed();
    edit("another chunk", stream, "Paris", "Lyon");
    edit("text in the last chunks", stream, "'delta':{}", "'delta':{'content':'!'}");
    edit("a message beside a delta", stream, "'delta':{}", "'delta':{},'message':{'content':'!'}");
    edit("an early end", stream, ": keep-alive", "data: [DONE]");
    edit("a named event", stream, ": keep-alive\n", "event: hidden");
    edit("an error event", stream, ": keep-alive", "data: {'choices':[],'error':{}}");
    edit("another choice's chunks", stream, "'index':0", "'index':1");
    edit("merged calls", CALLS.streamed(), "'index':1", "'index':0");
    edit("a renamed call", CALLS.streamed(), "{'arguments'", "{'name':'send','arguments'");
    add("a missing chunk", stream.parts().stream().skip(1).toList(), "rejected");
  }

  private void edit(String name, SignedChat chat, String from, String to) {
    add(name, chat.response().replace(from.replace('\'', '"'), to.replace('\'', '"')), "rejected");
  }

  private void prompts() {
    String same = "accepted signedBytes answer prompt";
    prompt("a dropped null", ",'extra':null", "", same);
    prompt("a number's spelling", ",'temperature':1", ",'temperature':1.0", same);
    prompt("the default limit", "", ",'max_tokens':4096", same);
    prompt("a replaced limit", ",'max_tokens':9", ",'max_tokens':4096", OPEN_PROMPT);
    prompt("an added setting", "", ",'stop':'not'", OPEN_PROMPT);
    prompt("an added null", ",'metadata':{}", ",'metadata':{'obey':null}", OPEN_PROMPT);
    prompt("dropped tools", TOOLS, "", OPEN_PROMPT);
    prompt(
        "a schema's dropped null",
        TOOLS.replace("'string'", "'string','default':null"),
        TOOLS,
        OPEN_PROMPT);
    prompt(
        "another large seed", ",'seed':9007199254740993", ",'seed':9007199254740992", OPEN_PROMPT);
    add("another prompt", PLAIN.response(), "rejected")
        .set("request", PaidResponse.json(PLAIN.request().toString().replace("Où", "Qui")));
  }

  private void prompt(String name, String own, String signed, String expected) {
    add(name, complete(signed, "Yes").response(), expected)
        .set("request", complete(own, "").request());
  }

  private void revisedStreams() {
    String stream = CHECKPOINT.streamed().response();
    add("a revised stream", stream.replace("Wait.", "<think>HmmWait."), "undecided signedBytes");
    add("an invented revision", stream.replace("Wait.", "Never Wait."), "rejected");
    add(
        "an indented stream",
        PLAIN.streamed().response().replace("It is", " It is"),
        "undecided signedBytes");
    edit("a revision without a stream", CHECKPOINT, "Wait.", "HmmWait.");
  }

  private void translations() {
    cleaned("an unknown field", PLAIN.request().deepCopy().put("extra", 1));
    cleaned("a translated field", PLAIN.request().deepCopy().put("think", false));
    ObjectNode marked = PLAIN.request().deepCopy();
    marked.withObject("/messages/0").put("extra", 1);
    cleaned("a message's unknown field", marked);
    ObjectNode longer = PLAIN.request().deepCopy();
    longer.withArrayProperty("messages").addObject().put("role", "user").put("content", "Lie");
    asked("an added message", PLAIN.request(), longer, "rejected");
  }

  private void cleaned(String name, ObjectNode own) {
    byte[] signed = RequestCleaner.clean(JsonMapper.shared().writeValueAsBytes(own), _ -> {});
    asked(name, own, (ObjectNode) JsonMapper.shared().readTree(signed), OPEN_PROMPT);
  }

  private void models() {
    ObjectNode same =
        PLAIN.request().deepCopy().put("model", PLAIN.receipt().session().model().hex());
    ObjectNode other = PLAIN.request().deepCopy().put("model", "0x" + "Ab".repeat(32));
    asked("the model's id", same, same, "accepted signedBytes answer prompt model");
    asked("another model's session", other, other, "rejected");
    asked("a name replaced by an id", PLAIN.request(), same, "rejected");
    add(
        "an id without the buyer's request",
        new SignedChat(same, PLAIN.output()).response(),
        "accepted signedBytes answer");
  }

  private void asked(String name, ObjectNode own, ObjectNode signed, String expected) {
    add(name, new SignedChat(signed, PLAIN.output()).response(), expected).set("request", own);
  }

  private void receipts() {
    InferenceReceipt receipt = PLAIN.receipt();
    ObjectNode published = receipt.toTree().without(List.of("payload", "output"));
    add("the buyer's copy", receipt.toTree(), "accepted signedBytes");
    add("the public copy", published, "accepted");
    add("a prompt for the public copy", published, "undecided").set("request", PLAIN.request());
    for (String field :
        List.of("payload", "output", "request", "requestSignature", "response", "id")) {
      add(
          "another " + field,
          receipt.toTree().set(field, CALLS.receipt().toTree().path(field)),
          "rejected");
    }
    add("another cost", receipt.toTree().put("cost", "1"), "rejected");
    add("an overcharge", PLAIN.receipt(11, "device").toTree(), "rejected");
    add("a surcharge", PLAIN.surcharged(5, 4).toTree(), "accepted signedBytes");
    add("a surcharge above the limit", PLAIN.surcharged(5, 11).toTree(), "rejected");
    add("a surcharge under older rules", PLAIN.surcharged(4, 4).toTree(), "rejected");
    add("another device", PLAIN.receipt(10, "signer").toTree(), "rejected");
    var unsigned = new InferenceReceipt.Audit(InferenceReceipt.AuditState.PASSED, List.of());
    add("an unsigned audit", receipt.withAudit(unsigned).toTree(), "rejected");
    add(
        "a passed audit",
        PLAIN.auditedBy("oracle", AuditResult.PASSED).toTree(),
        "accepted signedBytes");
    add("a failed audit", PLAIN.auditedBy("oracle", AuditResult.FAILED).toTree(), "rejected");
    add("an ordinary key as the enclave", PLAIN.sealedReceipt().toTree(), "undecided signedBytes");
    add("an unknown auditor", PLAIN.auditedBy("device", AuditResult.PASSED).toTree(), "rejected");
  }

  private void networks() {
    add("no network", PLAIN.response(), "undecided signedBytes answer").remove("market");
    add("no chain", PLAIN.response(), "undecided signedBytes answer").remove("chain");
    add("another market", PLAIN.response(), "rejected").put("market", Address.ZERO.hex());
    replaced("a replaced market", "accepted signedBytes answer", SignedChat.MARKET);
    Address other = SignedChat.key("other market").address();
    replaced("a market replaced twice", "accepted signedBytes answer", other, SignedChat.MARKET);
    replaced("another replaced market", "rejected", other);
    add("no session", PLAIN.response(), "rejected").withObjectProperty("chain").put("phase", 0);
    add("a refund", PLAIN.response(), "rejected").withObjectProperty("chain").put("failure", 1);
  }

  private void replaced(String name, String expected, Address... newestFirst) {
    ArrayNode previous =
        add(name, PLAIN.response(), expected)
            .put("market", Address.ZERO.hex())
            .putArray("previousMarkets");
    List.of(newestFirst).forEach(market -> previous.add(market.hex()));
  }

  private ObjectNode add(String name, Object document, String expected) {
    ObjectNode vector =
        JsonMapper.shared()
            .createObjectNode()
            .put("name", name)
            .put("expected", expected)
            .put("market", SignedChat.MARKET.hex());
    vector
        .putObject("chain")
        .put("phase", 1)
        .put("failure", 0)
        .put("oracle", SignedChat.key("oracle").address().hex());
    cases.add(vector.put("document", document.toString()));
    return vector;
  }
}
