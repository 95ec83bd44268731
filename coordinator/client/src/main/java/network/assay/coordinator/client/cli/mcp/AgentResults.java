package network.assay.coordinator.client.cli.mcp;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.oracle.verify.receipt.ReceiptVerdict;
import network.assay.oracle.verify.receipt.ReceiptVerifier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Gives an AI agent a job's log, result and receipt, in amounts that fit its context. */
record AgentResults(ClientOptions options, AgentFolder folder, AgentJobs jobs) {
  private static final int LOG_LINES = 100;
  private static final int LINE_CHARS_MAX = 500;
  private static final int LISTED_FILES_MAX = 100;
  private static final int INLINE_BYTES_MAX = 16 * 1024;

  ObjectNode log(String orderHash, JsonNode arguments) {
    int linesMax = arguments.path("lines").asInt(LOG_LINES);
    Deque<String> tail = new ArrayDeque<>();
    AtomicLong total = new AtomicLong();
    jobs.client()
        .output(
            orderHash,
            false,
            line -> {
              tail.addLast(
                  line.text().substring(0, Math.min(line.text().length(), LINE_CHARS_MAX)));
              if (total.incrementAndGet() > linesMax) {
                tail.removeFirst();
              }
            });
    return CoordinatorApi.JSON
        .createObjectNode()
        .put("lines_left_out", total.get() - tail.size())
        .putPOJO("lines", tail);
  }

  ObjectNode result(String orderHash) throws IOException {
    DecryptedResult result =
        jobs.client().result(orderHash).orElseThrow(() -> missing("NO_RESULT_YET", "result"));
    Path saved = result.write(folder.root(), "result-" + JobIds.text(result.jobId()));
    List<String> names = Files.isDirectory(saved) ? CacheFiles.list(saved) : List.of();
    ObjectNode answer =
        CoordinatorApi.JSON
            .createObjectNode()
            .put("saved_as", folder.root().relativize(saved).toString())
            .put("exit_code", result.failure().orElse(0))
            .put("file_count", names.size());
    ArrayNode files = answer.putArray("files");
    long room = INLINE_BYTES_MAX;
    for (String name : names.subList(0, Math.min(names.size(), LISTED_FILES_MAX))) {
      long bytes = Files.size(saved.resolve(name));
      ObjectNode file = files.addObject().put("name", name).put("bytes", bytes);
      Optional<String> text = bytes <= room ? text(saved.resolve(name)) : Optional.empty();
      text.ifPresent(content -> file.put("text", content));
      room -= text.isPresent() ? bytes : 0;
    }
    return answer;
  }

  private static Optional<String> text(Path file) throws IOException {
    try {
      return Optional.of(Files.readString(file));
    } catch (CharacterCodingException _) {
      return Optional.empty();
    }
  }

  ObjectNode verify(String orderHash) throws IOException {
    Receipt receipt =
        jobs.client().receipt(orderHash).orElseThrow(() -> missing("NO_RECEIPT_YET", "receipt"));
    ReceiptVerdict found =
        ReceiptVerifier.verify(receipt, committee(receipt.authenticated().committee().epoch()));
    String name = "receipt-" + orderHash + ".json";
    AtomicWriter.PRIVATE.write(folder.root().resolve(name), receipt.toJson());
    PackedVerdict verdict = found.verdict();
    return CoordinatorApi.JSON
        .createObjectNode()
        .put("accepted", found.accepted())
        .put("verdict", verdict == null ? null : verdict.code().name())
        .put("saved_as", name)
        .putPOJO("checks", found.checks());
  }

  /** The digest of a committee of the user's own network. Only the first is in the address book. */
  private Bytes32 committee(String epoch) {
    Deployment book = options.addressBook();
    if (epoch.equals("1") && book.firstCommittee().isPresent()) {
      return book.firstCommittee().get();
    }
    try (RpcEndpoints rpc =
        RpcEndpoints.open(
            RpcConfig.of(
                options.endpoints(List.of(), "This receipt's committee"), book.chainId()))) {
      return new AssayContracts(rpc, book)
          .committee()
          .committee(Long.parseLong(epoch))
          .digest(book.chainId(), book.committee());
    }
  }

  private static ConsumerException missing(String reason, String what) {
    return new ConsumerException(
        reason, "The job has no " + what + ". Ask get_job whether it has ended.");
  }
}
