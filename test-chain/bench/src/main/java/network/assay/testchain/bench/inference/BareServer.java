package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.agent.engines.llama.LlamaBackend;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.llama.LlamaServer;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Waiting;

/**
 * The peer: llama-server as anyone would start it, with the provider's weights, slots and threads.
 */
final class BareServer implements AutoCloseable {
  private final Process process;
  private final int port = LoopbackPorts.reserve();

  BareServer(LocalModel model, EngineOptions options, Path log) throws IOException {
    LlamaServer.Options same = LlamaBackend.settings(model, options);
    String threads = Integer.toString(options.threads());
    ProcessBuilder builder =
        new ProcessBuilder(
            same.installation().server().toString(),
            "--model",
            same.model().toString(),
            "--host",
            "127.0.0.1",
            "--port",
            Integer.toString(port),
            "--threads",
            threads,
            "--parallel",
            Integer.toString(same.slots()),
            "--ctx-size",
            Integer.toString(same.slots() * same.contextTokens()));
    builder.environment().put("MKL_NUM_THREADS", threads);
    builder.environment().put("OPENBLAS_NUM_THREADS", threads);
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Waiting.until("the bare llama-server", Duration.ofMinutes(2), this::isReady);
    } catch (DevnetException e) {
      close();
      throw e;
    }
  }

  URI baseUrl() {
    return URI.create("http://127.0.0.1:" + port + "/v1");
  }

  private boolean isReady() {
    try {
      var health =
          (HttpURLConnection) baseUrl().resolve("/health").toURL().openConnection(Proxy.NO_PROXY);
      return health.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException notYet) {
      return false;
    }
  }

  @Override
  public void close() {
    var _ = process.destroyForcibly().onExit().join();
  }
}
