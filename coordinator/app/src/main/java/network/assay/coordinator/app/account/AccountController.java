package network.assay.coordinator.app.account;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.internal.LogQuota;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.holdings.Balance;
import network.assay.contracts.service.holdings.Holdings;
import network.assay.contracts.service.holdings.RemoteIndex.Candidates;
import network.assay.contracts.service.holdings.RemoteIndex.RewardPage;
import network.assay.contracts.service.holdings.SearchDepth;
import network.assay.contracts.service.wallet.Chain;
import network.assay.coordinator.app.explorer.DaySpending;
import network.assay.coordinator.app.explorer.SessionLine;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.coordinator.app.web.explorer.ListedModels;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** An account's balance, spending and stake. All of it is public on the chain. */
@RestController
public class AccountController {
  private final Chain chain;
  private final StoredIndex index;
  private final ReadGate gate;
  private final FiguresService figures;
  private final Database database;
  private final Optional<InferenceModule> inference;

  public AccountController(
      AssayContracts contracts,
      Database database,
      FiguresService figures,
      Optional<InferenceModule> inference,
      LongSupplier clockMs) {
    this.chain = new Chain(contracts.rpc(), contracts.deployment(), Optional.empty());
    this.index = new StoredIndex(database, contracts.deployment());
    this.gate = new ReadGate(clockMs);
    this.figures = figures;
    this.database = database;
    this.inference = inference;
  }

  record SpendingResponse(List<DaySpending> days) {}

  private record SessionsOf(Address account) {}

  private record SpendingOf(Address account) {}

  @Operation(summary = "Everything that the wallet and the contracts hold for an account")
  @GetMapping("/v1/accounts/{address}/balance")
  BalanceResponse balance(@PathVariable("address") String address, HttpServletRequest request)
      throws InterruptedException {
    Address account = Address.fromHex(address);
    Holdings holdings = Holdings.of(chain, account, SearchDepth.NONE, index);
    Balance balance;
    try (LogQuota _ = LogQuota.of(0)) {
      balance = read(request, () -> Balance.read(holdings));
    }
    return BalanceResponse.of(
        balance,
        balance.notSearched().isEmpty() ? List.of() : indexedSessions(account),
        this::modelName,
        session -> database.transaction(tx -> SessionLine.hasEnded(tx, session)));
  }

  private Optional<String> modelName(Bytes32 session) {
    return database
        .transaction(tx -> SessionLine.modelOf(tx, session))
        .map(model -> ListedModels.of(inference).name(model));
  }

  /** A wallet must be able to close its sessions while the index of accounts catches up. */
  private List<SessionLine> indexedSessions(Address account) {
    return figures.recent(
        new SessionsOf(account), (tx, span) -> SessionLine.open(tx, span, account));
  }

  @Operation(summary = "The blocks in which an account's open purchases and deposits began")
  @GetMapping("/v1/accounts/{address}/candidates")
  Candidates candidates(
      @PathVariable("address") String address,
      @Parameter(description = "The caller's newest block") @RequestParam("head")
          Optional<Long> head) {
    return index
        .candidates(Address.fromHex(address), head.orElse(Long.MAX_VALUE))
        .orElseThrow(AccountController::notIndexed);
  }

  @Operation(summary = "The blocks in which models and programs were registered")
  @GetMapping("/v1/registrations")
  Candidates registrations(
      @Parameter(description = "The caller's newest block") @RequestParam("head")
          Optional<Long> head) {
    return index
        .registrations(head.orElse(Long.MAX_VALUE))
        .orElseThrow(AccountController::notIndexed);
  }

  @Operation(summary = "A page of a reward ledger")
  @GetMapping("/v1/reward-pages/{hash}")
  RewardPage rewardPage(@PathVariable("hash") String hash) {
    return new RewardPage(
        index.rewardPage(Bytes32.fromHex(hash)).orElseThrow(AccountController::notIndexed));
  }

  private static RefusedException notIndexed() {
    return RefusedException.notFound("NOT_FOUND", "The index cannot answer. Search the chain.");
  }

  @Operation(summary = "What an account paid on each of the last 30 days")
  @GetMapping("/v1/accounts/{address}/spending")
  SpendingResponse spending(@PathVariable("address") String address) {
    Address account = Address.fromHex(address);
    return new SpendingResponse(
        figures.recent(new SpendingOf(account), (tx, span) -> DaySpending.of(tx, span, account)));
  }

  @Operation(summary = "An account's stake, and the terms for changing it")
  @GetMapping("/v1/accounts/{address}/stake")
  StakeResponse stake(
      @PathVariable("address") String address,
      @Parameter(description = "Adds the delegation to this provider") @RequestParam("provider")
          Optional<String> provider,
      HttpServletRequest request)
      throws InterruptedException {
    Address account = Address.fromHex(address);
    Optional<Address> backed = provider.map(Address::fromHex);
    return read(request, () -> StakeResponse.read(chain, account, backed));
  }

  private <T> T read(HttpServletRequest request, Supplier<T> read) throws InterruptedException {
    try {
      return gate.pass(Upload.of(request).client(), read);
    } catch (RpcException _) {
      // The cause can contain the endpoint's address, which may have an API key.
      throw RefusedException.unavailable(
          "CHAIN_UNAVAILABLE", "The chain is not responding. Try again shortly.");
    }
  }
}
