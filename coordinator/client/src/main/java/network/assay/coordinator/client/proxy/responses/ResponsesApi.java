package network.assay.coordinator.client.proxy.responses;

import java.nio.file.Path;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.coordinator.client.proxy.Blocks;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.node.ObjectNode;

/** Creates a response. */
public final class ResponsesApi implements Api {
  private final ResponseStore store;

  public ResponsesApi(ResponseStore store) {
    this.store = store;
  }

  @Override
  public void serve(ApiCall call) {
    ResponsesRequest request = new ResponsesRequest(call, store);
    ResponseWriter writer = new ResponseWriter(call, request);
    call.onSilence(writer::keepAlive);
    boolean stores = call.request().get("store").flag(true);
    if (call.request().get("store").flag(false)) {
      Path _ = store.requireFolder("store");
    }
    try {
      ObjectNode response = writer.complete(Blocks.buy(call, request.toChat(), writer));
      response.put("store", stores && store.save(request.input(), response));
      writer.finish();
    } catch (RequestRefused refused) {
      // OpenAI reports an overflow inside the stream, and Codex looks for it only there.
      if (!call.hasStarted() && !(call.streams() && Api.isOverflow(refused))) {
        throw refused;
      }
      writer.fail(refused);
    }
  }

  /** Counts the input of a request, free of charge. */
  public void countTokens(ApiCall call) {
    ObjectNode chat = new ResponsesRequest(call, store).toChat();
    call.json(
        chat.objectNode()
            .put("object", "response.input_tokens")
            .put("input_tokens", call.inputTokens(chat)));
  }
}
