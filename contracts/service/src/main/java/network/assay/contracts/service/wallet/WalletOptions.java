package network.assay.contracts.service.wallet;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.sign.DigestTxSigner;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkOption;
import network.assay.contracts.service.network.NetworkOptions;
import network.assay.contracts.service.network.RpcOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The network, key and output options of the wallet and stake commands. */
public final class WalletOptions {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Mixin private NetworkOptions network = new NetworkOptions();
  @Mixin private RpcOption rpc = new RpcOption();

  @Mixin private WalletSigner wallet = new WalletSigner();

  @Option(
      names = "--state",
      paramLabel = "FOLDER",
      description = "Folder for the journal of sent transactions. Default: .assay/wallet.")
  private @Nullable Path state;

  @Option(names = "--json", description = "Print the result as JSON, with amounts in base units.")
  private boolean json;

  /** The given address, or else that of the key. */
  public Address account(@Nullable String address) {
    return address == null ? signer().address() : Units.address(address);
  }

  /** The network that {@code --network} names. */
  public Optional<NetworkDescription> description() {
    return network.address().map(NetworkAddress::loadCached);
  }

  /** The same for a command that needs the oracles' addresses. Those in the cache may be stale. */
  public NetworkDescription requireDescription() {
    return requireAddress().loadLatest();
  }

  /** The address from {@code --network} or its variable. */
  public NetworkAddress requireAddress() {
    return network.address().orElseThrow(() -> new ConfigProblem(NetworkOption.MISSING));
  }

  public EcdsaSigner signer() {
    return wallet.signer();
  }

  /** Returns the key's file, if it had to be created. */
  public Optional<Path> createKeyIfMissing() {
    return wallet.generateIfMissing();
  }

  /** Makes the launcher's state folder the default, so that a command resumes from any folder. */
  public void shareJournalBetweenFolders() {
    if (state == null) {
      state = Path.of(System.getProperty("assay.state", ".assay"), "wallet");
    }
  }

  /** The endpoints that {@code --rpc} names. */
  public List<URI> ownRpc() {
    return rpc.own();
  }

  /** Reads the chain. Needs no key. */
  public <T> T read(Function<Chain, T> query) {
    NetworkOptions.Target target = network.target(rpc, NetworkAddress::loadCached);
    try (RpcEndpoints endpoints = target.open()) {
      return query.apply(new Chain(endpoints, target.deployment(), target.network().coordinator()));
    }
  }

  /**
   * Runs an operation and prints its result. Until that is printed, the same command resumes it.
   *
   * @param command identifies the operation, with its arguments
   */
  public void run(String command, Function<Operation, Result> steps) {
    var _ =
        call(
            command,
            operation -> {
              print(steps.apply(operation));
              return true;
            });
  }

  /** Runs an operation and returns its result. The wallet is then free for other commands. */
  public <T> T call(String command, Function<Operation, T> steps) {
    EcdsaSigner signer = signer();
    return read(chain -> {
      CompletableFuture<T> result = new CompletableFuture<>();
      Operation.run(
          chain,
          new DigestTxSigner(signer),
          state == null ? Path.of(".assay/wallet") : state,
          command,
          this::progress,
          operation -> result.complete(steps.apply(operation)));
      return result.join();
    });
  }

  /** A command's output, as a JSON value and as text. */
  public record Result(Object json, String text) {}

  public void print(Result result) {
    spec.commandLine().getOut().println(json ? Json.write(result.json()) : result.text());
    spec.commandLine().getOut().flush();
  }

  public void progress(String line) {
    spec.commandLine().getErr().println("  " + line);
  }
}
