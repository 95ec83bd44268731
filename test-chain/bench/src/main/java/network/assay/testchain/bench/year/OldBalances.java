package network.assay.testchain.bench.year;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.bench.busy.roles.LocalHttp;
import network.assay.testchain.bench.busy.roles.RoleProcess;
import network.assay.testchain.bench.year.YearBenchCommand.Part;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Waiting;

/** What it costs to read the balance of a wallet whose sessions lie before the inserted blocks. */
final class OldBalances {
  private static final Rows.Row COMMAND = new Rows.Row("RPC calls of wallet balance", 100, "calls");
  private static final Rows.Row PAGE =
      new Rows.Row("log queries for an account page", 0, "queries");
  private static final int SESSIONS = 3;

  /** The coordinator has finished its own reading once it has made no log query for so long. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private final YearNetwork network;
  private final Rows rows;
  private final Buyer buyer;
  private final List<Buyer.Order> sessions;

  OldBalances(YearNetwork network, Rows rows) {
    this.network = network;
    this.rows = rows;
    buyer = new Buyer(network);
    sessions = buyer.orders(SESSIONS);
  }

  void measure(Set<Part> parts) throws IOException {
    buyer.open(sessions);
    for (Size size : Size.values()) {
      growTo(rows.scaled(OldChain.YEAR_BLOCKS, size));
      if (parts.contains(Part.BALANCE)) {
        rows.add(COMMAND, size, callsOfCommand("wallet-" + size));
      }
      if (parts.contains(Part.ACCOUNT)) {
        rows.add(PAGE, size, queriesOfPage());
      }
    }
    Waiting.until("the agent's offer", YearNetwork.TIMEOUT, () -> network.offerCount() > 0);
  }

  /** Moves the coordinator's checkpoints past the new blocks, as if it had followed them. */
  private void growTo(long blocks) {
    rows.progress().say("Restarting the coordinator after %,d empty blocks.".formatted(blocks));
    network.pauseAtHead();
    OldChain.Gap gap =
        network.oldChain().gapAfterHead(blocks - network.oldChain().insertedBlocks());
    try (CoordinatorDatabase database = network.database()) {
      database.execute(
          "INSERT INTO follower_block (follower, number, hash) SELECT DISTINCT follower, ?, ? FROM follower_block",
          gap.last(),
          gap.hash(gap.last()));
    }
    network.coordinator().stop();
    network.oldChain().insert(gap);
    network.miner().every(Miner.SLOW);
    network.oldChain().withoutRangeLimit(this::startCoordinator);
  }

  private void startCoordinator() {
    network.coordinator().startAgain();
    Waiting.until(
        "the coordinator",
        YearNetwork.TIMEOUT,
        () -> LocalHttp.get(network.port(), "/v1/inference/offers").isPresent());
  }

  /** A first run: its home and state folders are empty. */
  private long callsOfCommand(String name) throws IOException {
    RoleProcess wallet = network.testnet().process(name);
    try (CountedEndpoint endpoint = network.endpoint(network.oldChain())) {
      List.of("HOME", "XDG_CACHE_HOME", "XDG_STATE_HOME")
          .forEach(variable -> wallet.setVariable(variable, wallet.folder()));
      wallet.setVariable(
          "ASSAY_NETWORK",
          network.testnet().coordinator().networkAddress(network.testnet().team()));
      wallet.run("wallet balance --json --rpc " + endpoint.url() + " " + buyer.address());
      requireSessions("wallet balance", Files.readString(wallet.log()));
      return endpoint.calls();
    }
  }

  /**
   * The dearer of the wallet's page and an unused address's. Without new blocks, every log query is
   * the page's.
   */
  private long queriesOfPage() {
    network.pauseAtHead();
    Waiting.until(
        "the coordinator's own log queries to end",
        YearNetwork.TIMEOUT,
        () -> queriesOf(() -> Waiting.pause(SILENCE)) == 0);
    long ofWallet = queriesOf(() -> requireSessions("The account page", readPage(buyer.address())));
    long ofUnused = queriesOf(() -> readPage(KeyFiles.random().address()));
    network.miner().every(Miner.SLOW);
    return Math.max(ofWallet, ofUnused);
  }

  private long queriesOf(Runnable action) {
    long before = network.coordinatorEndpoint().logQueries();
    action.run();
    return network.coordinatorEndpoint().logQueries() - before;
  }

  /** Makes the requests of the page's script. */
  private String readPage(Address account) {
    return Stream.of("balance", "spending", "stake")
        .map(part -> network.get("/v1/accounts/" + account + "/" + part))
        .collect(Collectors.joining());
  }

  /** A cheap answer counts only if it is complete. */
  private void requireSessions(String reader, String answer) {
    if (!sessions.stream().allMatch(session -> answer.contains(session.id().hex()))) {
      throw new DevnetException(
          "%s lacks one of the wallet's sessions: %s".formatted(reader, answer));
    }
  }
}
