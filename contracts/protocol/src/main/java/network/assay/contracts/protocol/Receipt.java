package network.assay.contracts.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.protocol.content.Deletion;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * A job's receipt, format {@code assay-receipt/1}; see docs/reference/receipt-format.md. Everything
 * in {@link Authenticated} is bound by a hash or a signature. The entries of {@code
 * unauthenticated}, called hints, are not covered by the committee's signatures.
 */
public record Receipt(
    String format, Authenticated authenticated, Map<String, String> unauthenticated) {
  public static final String FORMAT = "assay-receipt/1";
  public static final int BYTES_MAX = 256 * 1024;

  /**
   * The key in {@code unauthenticated} for the chain time, in seconds, at which the input and
   * results were deleted; see {@link Deletion}.
   */
  public static final String DELETED_AT = "deletedAtS";

  /** The key in {@code unauthenticated} for the coordinator's {@link Deletion} signature. */
  public static final String DELETION_SIGNATURE = "deletionSignature";

  private static final int HINTS_MAX = 64;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(8)
                          .maxStringLength(BYTES_MAX)
                          .maxNameLength(BYTES_MAX)
                          .build())
                  .build())
          .addModule(new SimpleModule().addDeserializer(String.class, new TextReader()))
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  /** Accepts only JSON strings, because parsers differ in how they convert a number to text. */
  private static final class TextReader extends StdScalarDeserializer<String> {
    TextReader() {
      super(String.class);
    }

    @Override
    public String deserialize(JsonParser in, DeserializationContext context) {
      if (!in.hasToken(JsonToken.VALUE_STRING)) {
        return context.reportInputMismatch(this, "expected text, got %s", in.currentToken());
      }
      return text(in.getString());
    }

    @Override
    public @Nullable Object getNullValue(DeserializationContext context) {
      return context.reportInputMismatch(this, "expected text, got null");
    }
  }

  /**
   * Rejects an unpaired surrogate. It has no UTF-8 encoding, so the hashed bytes would differ from
   * the parsed text.
   */
  private static String text(String text) {
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw malformed("text", "half a surrogate pair");
    }
    return text;
  }

  private static ProtocolException malformed(String want, @Nullable Object got) {
    return new ProtocolException("MALFORMED_RECEIPT", want, got);
  }

  /**
   * The chain, contracts and token for which the receipt's parts were signed.
   *
   * @param meteredMarket the market for which a metered job's terms are signed; empty and omitted
   *     from the JSON for other jobs
   */
  @JsonPropertyOrder({
    "chainId",
    "market",
    "settlement",
    "committee",
    "vault",
    "token",
    "tokenName",
    "tokenVersion",
    "meteredMarket"
  })
  public record Deployment(
      String chainId,
      String market,
      String settlement,
      String committee,
      String vault,
      String token,
      String tokenName,
      String tokenVersion,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String meteredMarket) {
    private static final List<String> MEMBERS =
        List.of(
            "chainId",
            "market",
            "settlement",
            "committee",
            "vault",
            "token",
            "tokenName",
            "tokenVersion");
    private static final String METERED = "meteredMarket";

    public Deployment(
        String chainId,
        String market,
        String settlement,
        String committee,
        String vault,
        String token,
        String tokenName,
        String tokenVersion) {
      this(chainId, market, settlement, committee, vault, token, tokenName, tokenVersion, "");
    }

    /** Requires every field except {@code meteredMarket}, and rejects unknown fields. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Deployment of(Map<String, String> members) {
      Set<String> wanted = new HashSet<>(MEMBERS);
      if (members.containsKey(METERED)) {
        wanted.add(METERED);
      }
      if (!members.keySet().equals(wanted) || members.getOrDefault(METERED, "0x").isEmpty()) {
        throw malformed("deployment with " + MEMBERS, members.keySet());
      }
      List<String> in = MEMBERS.stream().map(members::get).toList();
      return new Deployment(
          in.get(0),
          in.get(1),
          in.get(2),
          in.get(3),
          in.get(4),
          in.get(5),
          in.get(6),
          in.get(7),
          members.getOrDefault(METERED, ""));
    }

    public long chain() {
      return Long.parseLong(chainId);
    }
  }

  /** A struct's fields as text, with its signature. */
  public record Signed(Map<String, String> message, String signature) {}

  /** The consumer's EIP-3009 authorisation. The Order determines from, to, value and nonce. */
  public record Payment(String validAfter, String validBefore, String signature) {}

  /**
   * The committee's signing keys and TLS pins, in member order. {@code digest} is the hash that
   * identifies this committee and its epoch on chain.
   */
  public record CommitteePart(String epoch, List<String> keys, List<String> pins, String digest) {
    public Committee toCommittee() {
      return new Committee(
          Long.parseUnsignedLong(epoch),
          keys.stream().map(Address::fromHex).toList(),
          pins.stream().map(Bytes32::fromHex).toList());
    }
  }

  /**
   * The job's evidence record (a Merkle leaf), with its index and its Merkle proof against the
   * report's evidence root.
   */
  public record LeafPart(String data, int index, List<String> path) {}

  /** The quorum's report as it was accepted on chain. */
  public record ReportPart(
      Map<String, String> message, String verdicts, String bitmask, String signatures) {}

  /**
   * The part of a receipt that is bound by hashes and signatures.
   *
   * @param spec the exact text of the job specification
   * @param attempt counted from 1
   */
  public record Authenticated(
      Deployment deployment,
      String spec,
      Map<String, String> order,
      int attempt,
      Payment payment,
      Signed offer,
      Signed accept,
      Signed workCommit,
      LeafPart leaf,
      ReportPart report,
      CommitteePart committee) {}

  public byte[] toJson() {
    return MAPPER.writeValueAsBytes(this);
  }

  /** Parses an untrusted file. Throws {@link ProtocolException} if it is not in this format. */
  public static Receipt parse(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new ProtocolException("TOO_LONG", "at most " + BYTES_MAX + " bytes", bytes.length);
    }
    @Nullable Receipt receipt;
    try {
      CharBuffer json = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      receipt = MAPPER.readValue(json.toString(), Receipt.class);
    } catch (CharacterCodingException e) {
      throw malformed("UTF-8", "other bytes");
    } catch (JacksonException e) {
      throw malformed("the members of " + FORMAT, describe(e));
    }
    if (receipt == null || !receipt.format().equals(FORMAT)) {
      throw malformed("format " + FORMAT, receipt == null ? null : receipt.format());
    }
    receipt.unauthenticated().keySet().forEach(Receipt::text);
    if (receipt.unauthenticated().size() > HINTS_MAX) {
      throw malformed(HINTS_MAX + " hints", receipt.unauthenticated().size());
    }
    return receipt;
  }

  /** Describes a parse error without the class names and parser options in Jackson's message. */
  private static String describe(JacksonException e) {
    if (e.getCause() instanceof ProtocolException own) {
      return String.valueOf(own.getMessage());
    }
    if (e instanceof StreamReadException) {
      return "invalid JSON"
          + (e.getLocation() == null ? "" : " on line " + e.getLocation().getLineNr());
    }
    String field = e.getPath().isEmpty() ? null : e.getPath().getLast().getPropertyName();
    return field == null ? "missing or extra members" : "a bad or unknown " + field;
  }

  public Map<String, String> hints() {
    return new TreeMap<>(unauthenticated);
  }
}
