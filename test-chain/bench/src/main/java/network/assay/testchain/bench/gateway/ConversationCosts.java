package network.assay.testchain.bench.gateway;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;

/** What conversations cost their consumer. */
public final class ConversationCosts {
  private static final int CONVERSATIONS = 30;
  private static final int TURNS = 20;

  private final Gateway gateway;
  private final Progress progress;
  private final Results results = Results.empty();

  private ConversationCosts(Gateway gateway, Progress progress) {
    this.gateway = gateway;
    this.progress = progress;
  }

  /** Includes the measurements of {@link LongTurns}. */
  public static Results measure(Path folder, LocalModel model, Progress progress)
      throws IOException, InterruptedException {
    try (StandInCheckpoint checkpoint = StandInCheckpoint.prepare(folder, model, progress);
        Gateway gateway = new Gateway(folder, model, progress)) {
      ConversationCosts run = new ConversationCosts(gateway, progress);
      int proxy = gateway.startWith(checkpoint);
      run.price(proxy);
      run.results.add(
          new LongTurns(gateway, proxy, new RenderingTimes(checkpoint), progress).measure());
      gateway.stop("proxy");
      progress.say("waiting for the refunds");
      run.results
          .goals()
          .add(
              Goal.atMost(
                  "difference between the wallet's payments and the receipts",
                  Math.abs(gateway.unreceipted()),
                  0,
                  "base units"));
      run.results.figures().put("paid, base units", gateway.paid());
      return run.results;
    }
  }

  /** Twenty equal turns repeat nine tenths of their input. */
  private void price(int proxy) throws IOException {
    progress.say(CONVERSATIONS + " conversations of " + TURNS + " turns");
    for (int number = 0; number < CONVERSATIONS; number++) {
      Conversation conversation = new Conversation(proxy, Gateway.FAST, new History(-1 - number));
      IntStream.range(0, TURNS).forEach(_ -> conversation.turn());
    }
    gateway.awaitReceipts();
    long input = 0;
    long cached = 0;
    long fullCost = 0;
    long discount = 0;
    for (InferenceReceipt receipt : gateway.receipts()) {
      long tokens = receipt.response().message().inputTokens();
      input += tokens;
      cached += receipt.cachedTokens().orElseThrow();
      fullCost += receipt.session().prices().amount(tokens, 0).longValueExact();
      discount += receipt.discount().longValueExact();
    }
    results.figures().put("input tokens", input);
    results.figures().put("input tokens billed as cached", cached);
    results
        .goals()
        .add(
            Goal.atMost(
                "input cost, over that without a discount",
                Math.ceilDiv(1_000 * (fullCost - discount), fullCost),
                250,
                "per mille"));
  }
}
