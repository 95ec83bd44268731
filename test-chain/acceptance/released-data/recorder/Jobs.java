package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.devnet.Recorder.FOLDER;
import static network.assay.testchain.devnet.Recorder.JSON;
import static network.assay.testchain.devnet.Recorder.PRICE;

import com.sun.net.httpserver.HttpServer;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Ports;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.oracle.replay.ModelRegistry;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Buys one job of each kind that every release stores. */
record Jobs(Recorder recorder, Answers answers) {
  static List<ProviderSetup> providers() {
    var containers =
        new ProviderSetup.ContainerSetup(
            "bubblewrap",
            FOLDER.resolve("containers"),
            FOLDER.resolve("images"),
            Optional.of(BigInteger.valueOf(1_000)));
    BigInteger dearer = PRICE.add(BigInteger.ONE);
    return List.of(
        ProviderSetup.honest("honest", "cpu/honest", PRICE, 16).withContainers(containers),
        new ProviderSetup("cheat", "cpu/cheat", dearer, 4, Dishonesty.coarserModel()),
        new ProviderSetup("garbage", "cpu/garbage", dearer, 4, Jobs::deliveringZeros));
  }

  private static Ports deliveringZeros(Ports ports) {
    return ports.withJournal(
        (Journal)
            Proxy.newProxyInstance(
                Journal.class.getClassLoader(),
                new Class<?>[] {Journal.class},
                (_, method, args) -> {
                  if (method.getName().equals("putOnce")
                      && args[1] == Journal.Artifact.CIPHERTEXT) {
                    args[2] = new byte[((byte[]) args[2]).length];
                  }
                  return method.invoke(ports.journal(), args);
                }));
  }

  void buy() throws Exception {
    Devnet devnet = recorder.devnet;
    recorder.anvil("anvil_setBalance", devnet.consumer().address().hex(), "0x56bc75e2d63100000");
    try (ConsumerClient client = devnet.consumerClient()) {
      answers.result("embeddings", embeddings(client, "honest"));
      String fraud = embeddings(client, "cheat");
      recorder.assay(0, "job", "stop", fraud);
      String disputed = embeddings(client, "garbage");
      String rpc = "--rpc=" + devnet.chain().rpc();
      recorder.progress.say(recorder.assay(0, "job", "complain", disputed, rpc, "--wait-s=0"));
      devnet.stopAgent("cheat");
      devnet.stopAgent("garbage");
      containers();
      overHttp();
    }
  }

  /** Orders with a webhook, and waits for the verdict. */
  private String embeddings(ConsumerClient client, String provider) throws Exception {
    JobRequest request =
        JobRequest.embeddings(
                "Stored data opens whole.\n\nIt outlives the program that wrote it."
                    .getBytes(UTF_8),
                ModelRegistry.MINI_LM_FP32.modelHash(),
                PRICE.add(PRICE))
            .onClass(Keccak.hashUtf8("cpu/" + provider));
    recorder.await("an offer of " + provider, () -> client.quote(request) != null);
    HttpServer receiver = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    receiver.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
    receiver.start();
    ConsumerClient.Purchase purchase = client.sign(client.quote(request));
    ((ObjectNode) purchase.body())
        .putObject("webhook")
        .put("url", "http://127.0.0.1:" + receiver.getAddress().getPort() + "/")
        .put("secret", Base64.getEncoder().encodeToString(new byte[32]));
    String job = client.send(purchase).jobId();
    recorder.await("the verdict on " + provider, () -> client.receipt(job).isPresent());
    return purchase.orderHash().hex();
  }

  private void containers() throws Exception {
    // Above 256 KiB, an input travels through the object store.
    Files.write(Path.of("large"), new byte[257 << 10]);
    String count = "wc -c </assay/in/data >/assay/out/result";
    answers.result("large", container(0, "--input=data=large", count));
    answers.result("metered", container(0, "--per-second=0.001", "echo up; id >/assay/out/result"));
    container(1, "--no-move", "echo failing; exit 1");
  }

  private String container(int code, String option, String script) {
    JsonNode index = JSON.readTree(FOLDER.resolve("images/busybox/index.json"));
    String image = "--image=" + index.at("/manifests/0/digest").asString();
    String[] words = {
      "run",
      image,
      option,
      "--output=result",
      "--max-price=0.1",
      "--time=2m",
      "--memory=256MiB",
      "--disk=64MiB",
      "--out=scratch",
      "--",
      "/bin/sh",
      "-c",
      script
    };
    return JSON.readTree(recorder.assay(code, words)).path("orderHash").asString("");
  }

  /** An x402 payment and a voucher session, with the release's own test clients. */
  private void overHttp() throws Exception {
    Devnet devnet = recorder.devnet;
    Map<String, String> variables =
        Map.of(
            "ASSAY_URL", devnet.coordinatorUrl().toString(),
            "ASSAY_KEY", Recorder.read("keys/consumer.key"),
            "ASSAY_NETWORK", "eip155:31337",
            "ASSAY_TOKEN", devnet.contracts().deployment().token().hex(),
            "ASSAY_JOB", "{}");
    String clients = System.getProperty("assay.home") + "/test-chain/acceptance/clients/";
    Recorder.run(variables, "node", clients + "exact.mjs");
    JsonNode said = JSON.readTree(Recorder.run(variables, "node", clients + "session.mjs"));
    answers.coordinator("/v1/sessions/" + said.at("/session/session").asString());
  }
}
