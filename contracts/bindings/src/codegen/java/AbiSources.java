import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.web3j.crypto.Hash;

/** The Java source of the typed calls, results and events in the package {@code bindings.abi}. */
final class AbiSources {
  /** Structs that contracts/protocol has records for. Their members must match by name. */
  private static final Set<String> PROTOCOL_RECORDS =
      Set.of(
          "network.assay.contracts.protocol.DeviceRegistration",
          "network.assay.contracts.protocol.JobCard",
          "network.assay.contracts.protocol.JobOutcome",
          "network.assay.contracts.protocol.Offer",
          "network.assay.contracts.protocol.OracleRegistration",
          "network.assay.contracts.protocol.Order",
          "network.assay.contracts.protocol.Report",
          "network.assay.contracts.protocol.WorkCommit",
          "network.assay.contracts.protocol.inference.AuditFailure",
          "network.assay.contracts.protocol.inference.InferenceResponse",
          "network.assay.contracts.protocol.inference.InferenceSession",
          "network.assay.contracts.protocol.inference.InferenceWindow",
          "network.assay.contracts.protocol.inference.WindowUsage");

  private static final String FILE =
      """
      package %s;

      import java.math.BigInteger;
      import java.util.List;
      import network.assay.contracts.protocol.Address;
      import network.assay.contracts.protocol.Bytes32;

      /** Generated from the compiled ABI. Do not edit. */
      public final class %s {
        private %2$s() {}
      %s}
      """;

  private final String javaPackage;
  private final Map<String, List<AbiType.Member>> structs = new TreeMap<>();
  private final Set<String> errors = new TreeSet<>();

  AbiSources(String javaPackage) {
    this.javaPackage = javaPackage;
  }

  static String javaName(String struct) {
    return PROTOCOL_RECORDS.stream()
        .filter(name -> name.endsWith("." + struct))
        .findAny()
        .orElse("Structs." + struct);
  }

  /** An entry's name with the types of its parameters. */
  String signature(JsonNode entry) {
    return entry.path("name").asText() + AbiType.tuple(members(entry, "inputs"));
  }

  String results(JsonNode entry) {
    return AbiType.tuple(members(entry, "outputs"));
  }

  /** The class of one contract, with the suffix Abi. */
  String contract(String contract, Collection<JsonNode> abi) {
    StringBuilder body = new StringBuilder();
    for (JsonNode entry : abi) {
      String name = entry.path("name").asText();
      long overloads = abi.stream().filter(each -> each.path("name").asText().equals(name)).count();
      String unique = overloads > 1 ? name + entry.path("inputs").size() : name;
      switch (entry.get("type").asText()) {
        case "constructor" -> body.append(constructor(members(entry, "inputs")));
        case "function" -> body.append(function(contract, entry, capitalised(unique)));
        case "event" -> body.append(event(entry, unique));
        case "error" -> errors.add("\n      \"" + signature(entry) + "\"");
        default -> {}
      }
    }
    return FILE.formatted(javaPackage, contract + "Abi", body);
  }

  /** The class Structs, for the contracts so far. */
  String structs() {
    StringBuilder body = new StringBuilder();
    structs.forEach((name, members) -> {
      if (javaName(name).startsWith("Structs.")) {
        body.append(record(name, members, ""));
      }
      body.append(
          """

            public static void write(AbiWriter $out, %s $value) {
          %s  }

            static %1$s read%s(AbiReader $in) {
              return %s;
            }
          """
              .formatted(
                  javaName(name),
                  writes(members, member -> "$value." + member.name() + "()"),
                  name,
                  reads(javaName(name), members)));
    });
    return FILE.formatted(javaPackage, "Structs", body);
  }

  /** The class Errors, for the contracts so far. */
  String errors() {
    String body = "\n  public static final List<String> SIGNATURES = List.of(%s);\n";
    return FILE.formatted(javaPackage, "Errors", body.formatted(String.join(",", errors)));
  }

  private static String constructor(List<AbiType.Member> inputs) {
    return """

      /** The encoded arguments, without the prefix 0x. */
      public static String constructor(%s) {
        AbiWriter $out = new AbiWriter();
    %s    return $out.hex();
      }
    """
        .formatted(declarations(inputs), writes(inputs, AbiType.Member::name));
  }

  private String function(String contract, JsonNode entry, String typeName) {
    List<AbiType.Member> inputs = members(entry, "inputs");
    List<AbiType.Member> outputs = members(entry, "outputs");
    String selector = Hash.sha3String(signature(entry)).substring(0, 10);
    String records = "";
    String result = "Void";
    String read = "null";
    if (outputs.size() == 1) {
      result = outputs.getFirst().type().boxed();
      read = outputs.getFirst().type().read().apply("$in");
    } else if (outputs.size() > 1) {
      result = typeName + "Result";
      read = reads(result, outputs);
      records += record(result, outputs, "");
    }
    if (entry.get("stateMutability").asText().endsWith("payable")) {
      String type = "FunctionType<%s> TYPE = new FunctionType<>(\"%s\", $in -> %s)";
      String call = typeName + "Call";
      records += record(call, inputs, type.formatted(call, selector, reads(call, inputs)));
    }
    return """
    %s
      public static Call<%s> %s(%s) {
        AbiWriter $out = new AbiWriter();
    %s    return new Call<>("%s", "%3$s", "%s" + $out.hex(), $in -> %s);
      }
    """
        .formatted(
            records,
            result,
            entry.get("name").asText(),
            declarations(inputs),
            writes(inputs, AbiType.Member::name),
            contract,
            selector,
            read);
  }

  private String event(JsonNode entry, String name) {
    List<AbiType.Member> members = members(entry, "inputs");
    if (members.stream().anyMatch(member -> member.indexed() && member.type().dynamic())) {
      throw new IllegalArgumentException(name + " indexes a dynamic type, which is not supported.");
    }
    String type =
        "EventType<%s> TYPE = new EventType<>(\"%s\", %d, ($topics, $in) -> %s)"
            .formatted(
                name,
                Hash.sha3String(signature(entry)),
                members.stream().filter(AbiType.Member::indexed).count(),
                reads(name, members));
    return record(name, members, type);
  }

  private List<AbiType.Member> members(JsonNode entry, String field) {
    return AbiType.members(entry.path(field), structs);
  }

  private static String record(String name, List<AbiType.Member> members, String constant) {
    String body = constant.isEmpty() ? "" : "\n    public static final " + constant + ";\n  ";
    return "\n  public record %s(%s) {%s}\n".formatted(name, declarations(members), body);
  }

  private static String declarations(List<AbiType.Member> members) {
    return AbiType.join(members, ", ", member -> member.type().java() + " " + member.name());
  }

  private static String reads(String record, List<AbiType.Member> members) {
    Function<AbiType.Member, String> read =
        member -> member.type().read().apply(member.indexed() ? "$topics" : "$in");
    return "new " + record + "(" + AbiType.join(members, ", ", read) + ")";
  }

  private static String writes(
      List<AbiType.Member> members, Function<AbiType.Member, String> value) {
    return AbiType.join(
        members, "", each -> "    " + each.type().write().apply("$out", value.apply(each)) + ";\n");
  }

  private static String capitalised(String name) {
    return Character.toUpperCase(name.charAt(0)) + name.substring(1);
  }
}
