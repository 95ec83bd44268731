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
import network.assay.contracts.service.Web3SignerTx;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkOptions;
import network.assay.contracts.service.network.RpcOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The network, key and output options of the wallet and stake commands. */
public final class WalletOptions {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Mixin private NetworkOptions network = new NetworkOptions();
  @Mixin private RpcOption rpc = new RpcOption();

  @Mixin private KeyOptions key = new KeyOptions();
  @Mixin private RemoteSignerOptions remote = new RemoteSignerOptions();

  @Option(
      names = "--state",
      paramLabel = "FOLDER",
      description = "Folder for the journal of sent transactions. Default: .assay/wallet.")
  private @Nullable Path state;

  @Option(names = "--json", description = "Print the result as JSON, with amounts in base units.")
  private boolean json;

  private @Nullable EcdsaSigner opened;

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
    return network
        .address()
        .orElseThrow(() -> new ConfigProblem("Name the network with --network or $ASSAY_NETWORK."));
  }

  /** The wallet's key. It is opened once, so that a password is asked for once. */
  public EcdsaSigner signer() {
    if (opened == null) {
      opened = usesRemoteSigner() ? openRemote() : key.open();
    }
    return opened;
  }

  /** The variables alone do not select the signer, because earlier releases ignored them here. */
  private boolean usesRemoteSigner() {
    ParseResult given = spec.commandLine().getParseResult();
    boolean isNamed = given.hasMatchedOption("--signer") || given.hasMatchedOption("--address");
    if (isNamed && given.hasMatchedOption("--key")) {
      throw new ConfigProblem("Give either --key, or --signer with --address.");
    }
    return isNamed;
  }

  private EcdsaSigner openRemote() {
    URI url =
        remote
            .url()
            .orElseThrow(() ->
                new ConfigProblem(
                    "--address names the account at --signer URL. Give both, or neither."));
    String address =
        remote.address().orElseThrow(() -> new ConfigProblem(RemoteSignerOptions.ADDRESS_MISSING));
    return Web3SignerTx.open(url, Units.address(address));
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
