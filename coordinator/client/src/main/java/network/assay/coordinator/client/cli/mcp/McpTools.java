package network.assay.coordinator.client.cli.mcp;

import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.jackson3.JacksonMcpJsonMapper;
import io.modelcontextprotocol.server.McpServer;
import io.modelcontextprotocol.server.McpServerFeatures;
import io.modelcontextprotocol.server.McpSyncServer;
import io.modelcontextprotocol.server.transport.StdioServerTransportProvider;
import io.modelcontextprotocol.spec.McpSchema;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.AssayVersion;
import network.assay.coordinator.client.ConsumerException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves the tools of mcp-tools.json over the Model Context Protocol. */
record McpTools(AgentJobs jobs, AgentResults results) {
  private static final McpJsonMapper MAPPER = new JacksonMcpJsonMapper(JsonMapper.shared());

  /** Returns when the client closes the input. */
  void serve(InputStream in, OutputStream out) throws IOException, InterruptedException {
    CountDownLatch closed = new CountDownLatch(1);
    JsonNode description = description();
    McpSyncServer server =
        McpServer.sync(new StdioServerTransportProvider(MAPPER, new WatchedInput(in, closed), out))
            .serverInfo("assay", AssayVersion.NUMBER)
            .instructions(description.path("instructions").asString())
            .capabilities(McpSchema.ServerCapabilities.builder().tools(false).build())
            .validateToolInputs(true)
            .tools(
                description
                    .path("tools")
                    .valueStream()
                    .map(tool -> tool(tool, description.path("fields")))
                    .toList())
            .build();
    closed.await();
    server.closeGracefully();
  }

  private static JsonNode description() throws IOException {
    try (InputStream json = McpTools.class.getResourceAsStream("mcp-tools.json")) {
      return JsonMapper.shared().readTree(json);
    }
  }

  private McpServerFeatures.SyncToolSpecification tool(JsonNode tool, JsonNode fields) {
    ObjectNode schema =
        JsonMapper.shared()
            .createObjectNode()
            .put("type", "object")
            .put("additionalProperties", false);
    ObjectNode properties = schema.set("required", tool.path("required")).putObject("properties");
    for (String list : List.of("required", "optional")) {
      tool.path(list)
          .forEach(name -> properties.set(name.asString(), fields.required(name.asString())));
    }
    return new McpServerFeatures.SyncToolSpecification(
        McpSchema.Tool.builder(tool.path("name").asString(), MAPPER, schema.toString())
            .description(tool.path("description").asString())
            .annotations(
                McpSchema.ToolAnnotations.builder()
                    .readOnlyHint(tool.path("readOnly").asBoolean(false))
                    .build())
            .build(),
        (_, request) -> call(request));
  }

  /** A failure is the tool's result, so that the model reads it and can correct its call. */
  private McpSchema.CallToolResult call(McpSchema.CallToolRequest request) {
    McpSchema.CallToolResult.Builder result = McpSchema.CallToolResult.builder();
    try {
      JsonNode arguments = JsonMapper.shared().valueToTree(request.arguments());
      return result
          .addTextContent(answer(request.name(), arguments).toString())
          .isError(false)
          .build();
    } catch (ConsumerException e) {
      result.addTextContent(e.reason() + ": " + e.getMessage());
    } catch (IOException | ProtocolException | RpcException e) {
      result.addTextContent(e.toString());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      result.addTextContent("The server is stopping.");
    }
    return result.isError(true).build();
  }

  private JsonNode answer(String tool, JsonNode arguments)
      throws IOException, InterruptedException {
    String order = arguments.path("order").asString("");
    return switch (tool) {
      case "list_offers" -> jobs.offers();
      case "get_price" -> jobs.price(arguments);
      case "run_job" -> jobs.run(arguments);
      case "get_job" -> jobs.status(jobs.own().require(order), arguments);
      case "read_log" -> results.log(jobs.own().require(order), arguments);
      case "fetch_result" -> results.result(jobs.own().require(order));
      case "verify_receipt" -> results.verify(jobs.own().require(order));
      default -> throw new IllegalArgumentException("There is no tool " + tool + ".");
    };
  }

  /** The SDK does not report the end of its input, which is how a client stops its server. */
  private static final class WatchedInput extends FilterInputStream {
    private final CountDownLatch closed;

    WatchedInput(InputStream in, CountDownLatch closed) {
      super(in);
      this.closed = closed;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = -1;
      try {
        count = super.read(bytes, offset, length);
        return count;
      } finally {
        if (count < 0) {
          closed.countDown();
        }
      }
    }
  }
}
