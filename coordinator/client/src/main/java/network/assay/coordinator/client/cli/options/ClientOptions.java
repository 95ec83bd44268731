package network.assay.coordinator.client.cli.options;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.sign.DigestTxSigner;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkOption;
import network.assay.contracts.service.network.RpcOption;
import network.assay.contracts.service.wallet.MaxGasOption;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.OrderStore;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.SecretBackup;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.coordinator.client.wallet.internal.OrderNames;
import network.assay.coordinator.client.wallet.internal.WalletIndex;
import network.assay.coordinator.client.wallet.internal.WalletOrders;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options that every consumer command shares. Their defaults are read from the environment, so that
 * a script sets them only once.
 */
public final class ClientOptions {
  public static final String ORDER_HELP = "The order's name, its hash or a job id.";

  /** The size limit of key files and deployment files. */
  private static final int FILE_BYTES_MAX = 1 << 20;

  private static final Pattern IMAGE =
      Pattern.compile("([a-z0-9][a-z0-9._:/-]{0,199}@)?sha256:[0-9a-f]{64}");

  private static final Set<String> TRAFFIC = Set.of("open", "none");
  private static final URI LOCAL_COORDINATOR = URI.create("http://127.0.0.1:8480");

  @Option(
      names = "--network",
      paramLabel = "URL|FILE",
      description =
          NetworkAddress.HELP
              + " Default: $ASSAY_NETWORK. For a container, --network open asks for outgoing traffic, and --network none rules it out.")
  private List<String> networks = new ArrayList<>();

  private @Nullable NetworkDescription described;

  @Option(
      names = "--coordinator",
      paramLabel = "URL",
      defaultValue = "${ASSAY_COORDINATOR}",
      description =
          "The coordinator's URL (or $ASSAY_COORDINATOR). Default: that of --network, or else "
              + "http://127.0.0.1:8480.")
  private @Nullable URI coordinator;

  @Option(
      names = "--deployment",
      paramLabel = "FILE",
      defaultValue = "${ASSAY_DEPLOYMENT}",
      description = "Deployment file with the contract addresses (or $ASSAY_DEPLOYMENT).")
  private @Nullable Path deployment;

  @Mixin private WalletKey key = new WalletKey();

  @Option(
      names = "--orders",
      paramLabel = "FOLDER",
      defaultValue = "${ASSAY_ORDERS:-.assay/orders}",
      description = "Folder for orders and their one-time result keys. Default: ${DEFAULT-VALUE}.")
  private Path orders = Path.of(".assay/orders");

  @Option(
      names = "--local-secrets",
      description =
          "Keep the secrets of new results and volumes only in --orders (or set"
              + " $ASSAY_LOCAL_SECRETS=1). By default, the wallet's key opens them anywhere.")
  private boolean localSecrets;

  private boolean remembersLocalSecrets;

  @Mixin private MaxGasOption maxGas = new MaxGasOption();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  public boolean json() {
    return json;
  }

  public URI coordinator() {
    return namedCoordinator().orElse(LOCAL_COORDINATOR);
  }

  /** Returns the URL from --coordinator or --network, without falling back to localhost. */
  public Optional<URI> namedCoordinator() {
    return Optional.ofNullable(coordinator)
        .or(() -> description().flatMap(NetworkDescription::coordinator));
  }

  public boolean namesNetwork() {
    return deployment != null || network() != null;
  }

  /**
   * Returns the network's URL or file. It skips the --network values "open" and "none", which set a
   * container's internet access instead.
   */
  private @Nullable String network() {
    return only(networks.stream().filter(value -> !TRAFFIC.contains(value)).toList())
        .orElseGet(NetworkOption::variable);
  }

  public Traffic traffic() {
    return only(networks.stream().filter(TRAFFIC::contains).toList())
        .map(value -> Traffic.valueOf(value.toUpperCase(Locale.ROOT)))
        .orElse(Traffic.DEFAULT);
  }

  private static Optional<String> only(List<String> values) {
    if (values.size() > 1) {
      throw new ConsumerException("BAD_NETWORK", "Give --network only one of " + values + ".");
    }
    return values.stream().findFirst();
  }

  private Optional<NetworkDescription> description() {
    String network = network();
    if (described == null && network != null) {
      try {
        NetworkDescription loaded = NetworkAddress.parse(network).loadCached();
        if (deployment != null) {
          loaded.requireSameAs(readAddressBook());
        }
        described = loaded;
      } catch (ConfigProblem e) {
        throw new ConsumerException("BAD_NETWORK", String.valueOf(e.getMessage()), e);
      }
    }
    return Optional.ofNullable(described);
  }

  public SecretBackup backup() {
    return new SecretBackup(
        !asksLocalSecrets() && !remembersLocalSecrets, true, System.err::println);
  }

  /**
   * Returns the settings for backing up a service's or cluster's secrets at the coordinator. If
   * --local-secrets is given, a marker file in the subfolder applies it to later commands too.
   */
  public SecretBackup backupOf(String subfolder) throws IOException {
    Path marker = orders.resolve(subfolder).resolve("local-secrets");
    if (asksLocalSecrets()) {
      Files.writeString(marker, "");
    }
    remembersLocalSecrets = Files.exists(marker);
    return backup();
  }

  private boolean asksLocalSecrets() {
    String variable = System.getenv().getOrDefault("ASSAY_LOCAL_SECRETS", "");
    return localSecrets || !Set.of("", "0", "false").contains(variable);
  }

  public WalletIndex index() {
    return WalletIndex.of(addressBook(), signer().address());
  }

  /** Records the orders folder in the wallet's index, so that commands run elsewhere find it. */
  public void indexOrders() {
    index().add(WalletIndex.Kind.ORDERS, orders);
  }

  public WalletOrders walletOrders() {
    return new WalletOrders(new CoordinatorApi(coordinator()), signer());
  }

  /**
   * Looks for a file in the current orders folder. If it is missing there, switches to another of
   * the wallet's orders folders that has it.
   *
   * @param file a relative path that is unique to one purchase
   * @return whether any folder has the file
   */
  public boolean useFolderWith(String file) {
    if (!Files.exists(orders.resolve(file))) {
      orders = index().holding(file).stream().findFirst().orElse(orders);
    }
    return Files.exists(orders.resolve(file));
  }

  /** The hash of the order with this name. A hash or a job id is returned as it is. */
  public String orderOf(String word) {
    if (!OrderNames.isName(word)) {
      return word;
    }
    try (WalletOrders wallet = walletOrders()) {
      return new OrderNames(wallet, System.err::println).hashOf(word);
    }
  }

  /** Opens a client on the orders folder that holds this order, given by its hash or a job id. */
  public ConsumerClient openFor(String id) {
    String hash = id;
    if (id.matches("[0-9]{1,20}")) {
      try (ConsumerClient client = open()) {
        hash = client.status(id).orderHash();
      }
    }
    if (hash.matches("0x[0-9a-fA-F]{64}")) {
      useFolderWith(hash.toLowerCase(Locale.ROOT) + ".json");
    }
    return open();
  }

  public ConsumerClient open() {
    indexOrders();
    return new ConsumerClient(coordinator(), addressBook(), signer(), orders, backup())
        .prepayingGas(gasConsent())
        .returningChange(System.err::println);
  }

  public Predicate<BigInteger> gasConsent() {
    return maxGas.consent();
  }

  /** Returns the container image that the coordinator suggests, if any. */
  public Optional<String> proposedImage() {
    try (CoordinatorApi api = new CoordinatorApi(coordinator())) {
      return Optional.of(api.get("/v1/network").path("containerImage").asString(""))
          .filter(image -> IMAGE.matcher(image).matches());
    } catch (ConsumerException e) {
      return Optional.empty();
    }
  }

  /** Asks the user a yes-or-no question. Without a terminal, or with --json, the answer is no. */
  public boolean agrees(String question) {
    return Optional.ofNullable(System.console())
        .filter(terminal -> !json && terminal.isTerminal())
        .map(terminal -> terminal.readLine("%s [y/N] ", question))
        .filter(answer -> answer.strip().toLowerCase(Locale.ROOT).startsWith("y"))
        .isPresent();
  }

  /** The JSON-RPC endpoints of --network; empty without it. */
  public List<URI> publishedEndpoints() {
    return description().map(NetworkDescription::rpc).orElse(List.of());
  }

  /** Returns the given RPC endpoints if there are any, else those of $ASSAY_RPC or --network. */
  public List<URI> endpoints(List<URI> given, String neededBy) {
    if (!given.isEmpty()) {
      return given;
    }
    return Optional.of(RpcOption.ofVariable())
        .filter(urls -> !urls.isEmpty())
        .or(() -> description().map(NetworkDescription::rpc))
        .filter(urls -> !urls.isEmpty())
        .orElseThrow(() ->
            new ConsumerException(
                "MISSING_OPTION", neededBy + " needs a JSON-RPC endpoint. Give --rpc URL."));
  }

  public Path orders() {
    return orders;
  }

  /** Whether the path is the wallet's key, the folder of orders, or anything in that folder. */
  public boolean isPrivate(Path path) {
    try {
      Path real = path.toRealPath();
      return key.isSecret(real) || real.startsWith(orders.toRealPath());
    } catch (IOException e) {
      return false; // the path is unreadable, or the orders folder does not exist yet
    }
  }

  /** Returns the --network or --deployment option to print in a suggested command. */
  public String networkOption() {
    return deployment == null ? "--network '" + network() + "'" : "--deployment " + deployment;
  }

  public Deployment addressBook() {
    return description().map(NetworkDescription::deployment).orElseGet(this::readAddressBook);
  }

  private Deployment readAddressBook() {
    if (deployment == null) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "Name the network with --network or $ASSAY_NETWORK, or its address book with"
              + " --deployment FILE or $ASSAY_DEPLOYMENT.");
    }
    return Deployment.parse(read(deployment));
  }

  /** Returns the wallet's transaction journal, which is in the orders folder. */
  public Path journal() {
    try {
      Files.createDirectories(orders);
    } catch (IOException e) {
      throw new ConsumerException(
          "CANNOT_STORE", "Cannot write to " + orders + ": " + e.getMessage(), e);
    }
    return new OrderStore(orders).journal(wallet().address());
  }

  public TxSigner wallet() {
    return new DigestTxSigner(signer());
  }

  public EcdsaSigner signer() {
    return key.signer();
  }

  static byte[] read(Path file) {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new ConsumerException(
            "TOO_LONG", file + " is larger than " + FILE_BYTES_MAX + " bytes.");
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    }
  }

  /** Opens the market for listed container programs. The caller must close its ConsumerClient. */
  public ProgramMarket programs(RpcEndpoints rpc) {
    return new ProgramMarket(
        open(),
        new AssayContracts(rpc, addressBook()),
        signer(),
        description().stream()
            .flatMap(each -> each.oracles().stream())
            .map(oracle ->
                new EvidenceClient.Source(
                    oracle.key(), oracle.ingress().host(), oracle.ingress().port()))
            .toList());
  }

  public OwnTransaction registrar(List<URI> rpc) {
    return new OwnTransaction(rpc, addressBook(), wallet(), journal(), "NOT_REGISTERED");
  }
}
