package network.assay.testchain.bench.year;

import java.net.URI;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.client.testing.FaultProxy;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** One role's RPC endpoint. Each call in a batch counts. */
final class CountedEndpoint implements AutoCloseable {
  private final FaultProxy proxy;
  private final OldChain chain;
  private final long deployBlock;
  private final AtomicLong searches = new AtomicLong();

  CountedEndpoint(Anvil anvil, OldChain chain, long deployBlock) {
    this.chain = chain;
    this.deployBlock = deployBlock;
    proxy = new FaultProxy(anvil.url());
    proxy.rule(this::answer);
  }

  private FaultProxy.Fate answer(String text) {
    JsonNode request = JsonMapper.shared().readTree(text);
    Object response =
        request.isArray()
            ? request.valueStream().map(this::answerCall).toList()
            : answerCall(request);
    return new FaultProxy.Fate.Answer(200, JsonMapper.shared().writeValueAsString(response));
  }

  private JsonNode answerCall(JsonNode call) {
    String from = call.at("/params/0/fromBlock").asString("");
    if (from.startsWith("0x") && Long.decode(from) <= deployBlock) {
      searches.incrementAndGet();
    }
    return chain.answer((ObjectNode) call);
  }

  URI url() {
    return proxy.url();
  }

  long calls() {
    return proxy.totalCalls();
  }

  long logQueries() {
    return proxy.calls("eth_getLogs");
  }

  /** The log queries that started at the deployment's block or earlier. */
  long searches() {
    return searches.get();
  }

  @Override
  public void close() {
    proxy.close();
  }
}
