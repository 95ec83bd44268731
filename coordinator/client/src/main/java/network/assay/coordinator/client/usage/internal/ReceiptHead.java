package network.assay.coordinator.client.usage.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A stored receipt up to its text, which comes last and is nearly all of the file. */
record ReceiptHead(Path file, InferenceReceipt receipt, OptionalLong cachedTokens) {
  static ReceiptHead read(Path file) {
    ObjectNode head = JsonMapper.shared().createObjectNode();
    try (JsonParser parser = JsonMapper.shared().createParser(file)) {
      parser.nextToken();
      while (parser.nextName() != null && !parser.currentName().equals("payload")) {
        String name = parser.currentName();
        parser.nextToken();
        head.set(name, parser.readValueAsTree());
      }
    }
    // A receipt may state this count only together with its text.
    OptionalLong cachedTokens = head.path("cachedTokens").longValueOpt();
    head.remove("cachedTokens");
    return new ReceiptHead(file, InferenceReceipt.parse(head), cachedTokens);
  }

  /** Reads the whole file. */
  Optional<String> modelName() throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return InferenceReceipt.parse(in.readNBytes(InferenceReceipt.BYTES_MAX + 1)).modelName();
    }
  }
}
