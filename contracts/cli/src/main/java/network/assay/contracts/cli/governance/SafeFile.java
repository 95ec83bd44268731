package network.assay.contracts.cli.governance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.cli.config.DurableFile;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A batch file that the Transaction Builder of Safe{Wallet} imports.
 *
 * <p>Source: safe-global/safe-react-apps, apps/tx-builder/src: typings/models.ts, lib/checksum.ts.
 *
 * @param out the file that the user named
 */
public record SafeFile(Address safe, Optional<Path> out) {
  /**
   * Writes calls that the Safe executes together, and returns the file.
   *
   * @param name such as "propose-0x12345678"; names the batch and the default file
   */
  public Path write(
      long chainId, String name, List<String> descriptions, List<ContractCall> calls) {
    ObjectNode batch = Json.mapper().createObjectNode();
    batch.put("version", "1.0");
    batch.put("chainId", Long.toString(chainId));
    batch.put("createdAt", System.currentTimeMillis());
    ObjectNode meta = batch.putObject("meta");
    meta.put("name", "Assay " + name);
    meta.put("description", String.join(" ", descriptions).replaceAll("\\s+", " "));
    meta.put("createdFromSafeAddress", Units.checksummed(safe));
    ArrayNode transactions = batch.putArray("transactions");
    for (ContractCall call : calls) {
      transactions
          .addObject()
          .put("to", Units.checksummed(call.target()))
          .put("value", "0")
          .put("data", call.data());
    }
    meta.put("checksum", checksum(batch));
    Path file = out.orElse(Path.of("safe-" + name + ".json"));
    DurableFile.write(file, Json.writePretty(batch).getBytes(UTF_8));
    return file;
  }

  /** The builder warns about a file without this checksum. It does not cover the batch's name. */
  static String checksum(ObjectNode batch) {
    ObjectNode unnamed = batch.deepCopy();
    unnamed.withObjectProperty("meta").putNull("name");
    return Keccak.hashUtf8(canonical(unnamed)).hex();
  }

  /** An object is its sorted keys as a JSON array, and then each value followed by a comma. */
  private static String canonical(JsonNode node) {
    if (node.isArray()) {
      return node.valueStream().map(SafeFile::canonical).collect(Collectors.joining(",", "[", "]"));
    }
    if (!node.isObject()) {
      return Json.write(node);
    }
    List<String> keys = node.propertyNames().stream().sorted().toList();
    return keys.stream()
        .map(key -> canonical(node.path(key)) + ",")
        .collect(Collectors.joining("", "{" + Json.write(keys), "}"));
  }
}
