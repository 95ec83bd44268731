package network.assay.contracts.protocol.inference;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.inference.InferenceReceipt.Audit;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceReceipt.Content;
import network.assay.contracts.protocol.inference.InferenceReceipt.Countersignature;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON form of an {@link InferenceReceipt}. */
final class InferenceReceiptJson {
  private static final int WORDS_BYTES_MAX = 512;

  /** Fields for people to read. They repeat what the signed messages say. */
  private static final List<String> SUMMARY =
      List.of(
          "/id",
          "/inputTokens",
          "/outputTokens",
          "/cost",
          "/cachedPrice",
          "/discount",
          "/tier",
          "/audit/audited",
          "/audit/tier",
          "/audit/ratio",
          "/audit/comparedTokens");

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(8)
                          .maxTokenCount(1_000)
                          .maxStringLength(InferenceReceipt.BYTES_MAX)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private InferenceReceiptJson() {}

  /** Jackson writes the bytes as Base64, faster than it writes the same text. */
  static byte[] toBytes(InferenceReceipt receipt) {
    ObjectNode tree = writeWithoutContent(receipt);
    receipt
        .content()
        .ifPresent(content ->
            tree.put("payload", content.payload().toBytes()).put("output", content.output()));
    return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(tree);
  }

  static JsonNode toTree(byte[] json) {
    if (json.length > InferenceReceipt.BYTES_MAX) {
      throw new ProtocolException(
          "TOO_LONG", "at most " + InferenceReceipt.BYTES_MAX + " bytes", json.length);
    }
    try {
      return MAPPER.readTree(json);
    } catch (JacksonException e) {
      throw malformed("JSON", e.getOriginalMessage());
    }
  }

  static ObjectNode write(InferenceReceipt receipt) {
    ObjectNode out = writeWithoutContent(receipt);
    receipt.content().ifPresent(content -> writeContent(content, out));
    return out;
  }

  private static ObjectNode writeWithoutContent(InferenceReceipt receipt) {
    InferenceResponse response = receipt.response().message();
    ObjectNode out =
        MAPPER
            .createObjectNode()
            .put("format", InferenceReceipt.FORMAT)
            .put("chainId", receipt.chainId())
            .put("market", receipt.market().hex())
            .put("id", receipt.id().hex())
            .put("session", Hex.encode(receipt.session().words()))
            .put("request", Hex.encode(receipt.request().message().words()))
            .put("requestSignature", receipt.request().signature().hex())
            .put("response", Hex.encode(response.words()))
            .put("responseSignature", receipt.response().signature().hex())
            .put("inputTokens", response.inputTokens())
            .put("outputTokens", response.outputTokens())
            .put("cost", receipt.cost().toString());
    // Release 0.4.0 rejects a top-level tier under rules that it does not know.
    writeTier(receipt, version -> version < InferenceRules.RATIOS, out);
    receipt.request().message().turn().ifPresent(turn -> writeDiscount(receipt, turn, out));
    ObjectNode audit = out.putObject("audit");
    writeAudit(receipt.audit(), audit);
    writeTier(receipt, version -> version >= InferenceRules.RATIOS, audit);
    receipt.countersignature().ifPresent(signed -> writeCountersignature(signed, out));
    if (receipt.request().message().sealed()) {
      out.put("trust", TeeSummary.TRUST);
    }
    return out;
  }

  private static void writeTier(InferenceReceipt receipt, IntPredicate versions, ObjectNode out) {
    InferenceRules.ofFlags(receipt.request().message().flags())
        .filter(rules -> versions.test(rules.version()) && rules.tier() != InferenceTier.NONE)
        .ifPresent(rules -> out.put("tier", rules.tier().label()));
  }

  private static void writeDiscount(
      InferenceReceipt receipt, ConversationTurn turn, ObjectNode out) {
    receipt.cachedTokens().ifPresent(tokens -> out.put("cachedTokens", tokens));
    out.put("cachedPrice", Long.toString(turn.cachedPrice()))
        .put("discount", receipt.discount().toString());
  }

  /** The count in a chat's output; zero if it states none. */
  static long cachedTokens(byte[] output) {
    try {
      return JsonMapper.shared().readTree(output).path("cached").asLong(0);
    } catch (JacksonException _) {
      return 0;
    }
  }

  static Optional<String> modelName(byte[] request) {
    try {
      return JsonMapper.shared().readTree(request).path("model").stringValueOpt();
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  private static void writeAudit(Audit audit, ObjectNode out) {
    out.put("state", audit.state().jsonName()).put("audited", audit.state().audited());
    if (audit.unrefunded()) {
      out.put("unrefunded", true);
    }
    ArrayNode results = out.putArray("results");
    for (SignedMessage<AuditResult> result : audit.results()) {
      results
          .addObject()
          .put("result", Hex.encode(result.message().words()))
          .put("signature", result.signature().hex());
    }
    audit.highestRatio().ifPresent(highest -> writeRatios(highest, audit.ratios(), out));
  }

  private static void writeRatios(
      AuditRatio highest, List<SignedMessage<AuditRatio>> ratios, ObjectNode out) {
    out.put("ratio", highest.value().toPlainString()).put("comparedTokens", highest.tokens());
    ArrayNode list = out.putArray("ratios");
    for (SignedMessage<AuditRatio> ratio : ratios) {
      list.addObject()
          .put("ratio", Hex.encode(ratio.message().words()))
          .put("signature", ratio.signature().hex());
    }
  }

  private static void writeCountersignature(Countersignature signed, ObjectNode out) {
    out.put("enclave", Hex.encode(signed.enclave().words()));
    out.put("enclaveSignature", signed.signature().hex());
    signed.tee().ifPresent(tee -> out.set("tee", MAPPER.valueToTree(tee)));
  }

  private static void writeContent(Content content, ObjectNode out) {
    out.put("payload", Base64.getEncoder().encodeToString(content.payload().toBytes()));
    out.put("output", Base64.getEncoder().encodeToString(content.output()));
  }

  static InferenceReceipt read(JsonNode in) {
    if (!InferenceReceipt.FORMAT.equals(text(in, "format"))) {
      throw malformed("the format " + InferenceReceipt.FORMAT, "another format");
    }
    JsonNode chainId = in.path("chainId");
    if (!chainId.isIntegralNumber() || !chainId.canConvertToLong() || chainId.longValue() < 1) {
      throw malformed("a positive integer in chainId", "something else");
    }
    var receipt =
        new InferenceReceipt(
            chainId.longValue(),
            Address.fromHex(text(in, "market")),
            InferenceSession.fromWords(words(in, "session")),
            new SignedMessage<>(
                InferenceRequest.fromWords(words(in, "request")),
                signature(in, "requestSignature")),
            new SignedMessage<>(
                InferenceResponse.fromWords(words(in, "response")),
                signature(in, "responseSignature")),
            readCountersignature(in),
            readAudit(in.path("audit")),
            Optional.empty());
    requireSummary(write(receipt), in);
    InferenceReceipt whole =
        in.has("payload") || in.has("output")
            ? receipt.withContent(
                new Content(Payload.parse(base64(in, "payload")), base64(in, "output")))
            : receipt;
    if (in.has("cachedTokens")
        && !whole.cachedTokens().equals(in.path("cachedTokens").longValueOpt())) {
      throw malformed("the output's count in /cachedTokens", "another value");
    }
    return whole;
  }

  private static void requireSummary(JsonNode expected, JsonNode in) {
    for (String field : SUMMARY) {
      if (!expected.at(field).toString().equals(in.at(field).toString())) {
        throw malformed(expected.at(field) + " in " + field, "another value");
      }
    }
  }

  private static Optional<Countersignature> readCountersignature(JsonNode in) {
    if (!in.has("enclave") && !in.has("enclaveSignature")) {
      return Optional.empty();
    }
    return Optional.of(
        new Countersignature(
            Enclave.fromWords(words(in, "enclave")),
            signature(in, "enclaveSignature"),
            in.optional("tee").map(InferenceReceiptJson::readTee)));
  }

  private static TeeSummary readTee(JsonNode in) {
    return new TeeSummary(text(in, "hardware"), text(in, "application"), text(in, "weights"));
  }

  private static Audit readAudit(JsonNode in) {
    String name = text(in, "state");
    AuditState state =
        Arrays.stream(AuditState.values())
            .filter(each -> each.jsonName().equals(name))
            .findFirst()
            .orElseThrow(() -> malformed("a known audit state", "another one"));
    return new Audit(
        state,
        readSigned(in.path("results"), "result", AuditResult::fromWords),
        in.has("ratios")
            ? readSigned(in.path("ratios"), "ratio", AuditRatio::fromWords)
            : List.of(),
        in.path("unrefunded").booleanValue(false));
  }

  private static <T extends TypedStruct> List<SignedMessage<T>> readSigned(
      JsonNode list, String field, Function<byte[], T> parser) {
    if (!list.isArray() || list.size() > Audit.RESULTS_MAX) {
      throw malformed(
          "an array of at most " + Audit.RESULTS_MAX + " " + field + "s", "something else");
    }
    return list.valueStream()
        .map(each ->
            new SignedMessage<>(parser.apply(words(each, field)), signature(each, "signature")))
        .toList();
  }

  private static byte[] words(JsonNode in, String field) {
    return Hex.decode(text(in, field), WORDS_BYTES_MAX);
  }

  private static Signature signature(JsonNode in, String field) {
    return Signature.fromHex(text(in, field));
  }

  private static byte[] base64(JsonNode in, String field) {
    try {
      return Base64.getDecoder().decode(text(in, field));
    } catch (IllegalArgumentException e) {
      throw malformed("Base64 in " + field, "something else");
    }
  }

  private static String text(JsonNode in, String field) {
    JsonNode value = in.path(field);
    if (!value.isString()) {
      throw malformed("a string in " + field, value.getNodeType());
    }
    return value.stringValue();
  }

  private static ProtocolException malformed(String expected, Object found) {
    return new ProtocolException("MALFORMED_RECEIPT", expected, found);
  }
}
