package network.assay.testchain.bench.month;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.testchain.bench.busy.roles.LocalHttp;
import network.assay.testchain.bench.busy.roles.ProxyRole;
import network.assay.testchain.bench.busy.roles.RoleProcess;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;
import network.assay.testchain.devnet.Parallel;

/** Two consumers: one buys chats through its proxy, and the other orders jobs. */
final class Buyers {
  /** With so many, about every third window has an audit. */
  private static final int CHATS = 12;

  final RoleProcess jobs;
  final ProxyRole proxy;
  private final String apiKey;
  private final AtomicInteger chats = new AtomicInteger();
  private int orders;

  Buyers(Testnet network, Machines machines) throws IOException {
    proxy = network.proxies().getFirst();
    apiKey = proxy.createKey("month");
    jobs = network.process("job-buyer");
    machines.add(jobs);
    network.team().fundConsumer(jobs.account("wallet.key"));
    jobs.setVariable("ASSAY_NETWORK", network.coordinator().networkAddress(network.team()));
    jobs.setVariable("ASSAY_KEY_FILE", "wallet.key");
    Files.writeString(jobs.folder().resolve("text.txt"), "The network sells every day.");
  }

  /** Whether all chats were answered in time. */
  boolean chat(Duration timeout) {
    Callable<Boolean> chat = () -> LocalHttp.send(request(timeout)).isPresent();
    return !Parallel.all(Collections.nCopies(CHATS, chat)).contains(false);
  }

  private HttpRequest request(Duration timeout) {
    String body =
        """
        {"model": "%s", "max_tokens": 16, "messages": [{"role": "user", "content": "question %d"}]}
        """
            .formatted(WordCheckpoint.NAME, chats.incrementAndGet());
    return LocalHttp.request(proxy.port(), "/v1/chat/completions")
        .timeout(timeout)
        .header("Authorization", "Bearer " + apiKey)
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .build();
  }

  /** Whether a verified result arrived in time. */
  boolean runJob(Duration timeout) {
    orders++;
    return jobs.succeeds("run --text text.txt --max-price 1 --out result-" + orders, timeout);
  }
}
