package network.assay.oracle.inference.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.Manifests;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Registration and the catalog against the real contracts. */
@Tag("integration")
class ModelRegistrationTest {
  @TempDir static Path folder;
  private static AnvilProcess anvil;
  private static AssayContracts contracts;

  /** A wallet with gas. Opening it again continues its journal. */
  private record Wallet(SqliteStore store, TransactionSender sender) implements AutoCloseable {
    static Wallet open(String name) {
      SenderConfig s = SenderConfig.standard();
      SenderConfig quick =
          new SenderConfig(
              s.priorityFeePerGas(),
              s.maxFeePerGasCap(),
              20,
              1,
              5,
              Duration.ofSeconds(5),
              Duration.ofMillis(20),
              16);
      SqliteStore store = SqliteStore.open(folder.resolve(name + ".db"));
      KeySigner key = KeySigner.of(Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray()));
      anvil.fund(key.address());
      TransactionSender sender =
          new TransactionSender(anvil.rpc(), key, store, quick, AssayErrors.reasons());
      sender.start();
      return new Wallet(store, sender);
    }

    void receiveDeposits(int count) {
      as(
          sender.address(),
          contracts
              .money()
              .faucet(
                  "dollars",
                  sender.address(),
                  contracts.models().bond().multiply(BigInteger.valueOf(count))));
    }

    ListedModel register(Manifest manifest, Consumer<String> progress) {
      return new ModelRegistration(contracts, sender).register(manifest, progress);
    }

    @Override
    public void close() {
      sender.close();
      store.close();
    }
  }

  @BeforeAll
  static void deploy() {
    anvil = AnvilProcess.start();
    try (Wallet owner = Wallet.open("owner")) {
      List<Bytes32> pins = Stream.of("a", "b", "c", "d").map(Keccak::hashUtf8).toList();
      List<Address> oracles = pins.stream().map(pin -> Address.of(pin.toArray(), 12)).toList();
      DeploymentPlan plan =
          new DeploymentPlan(
              Optional.empty(),
              owner.sender().address(),
              Address.ZERO,
              Address.ZERO,
              oracles,
              pins,
              604_800,
              MarketParams.development());
      contracts =
          new AssayContracts(anvil.rpc(), new Deployer(anvil.rpc(), owner.sender()).deploy(plan));
    }
  }

  @AfterAll
  static void stop() {
    anvil.close();
  }

  private static void as(Address account, TxIntent call) {
    anvil.as(account, call.to().orElseThrow(), call.data());
  }

  private static Address listAsGovernor(ModelCalls.Terms terms, Bytes32 id, Manifest manifest) {
    Address governor = contracts.models().governor();
    as(governor, contracts.models().register("register", terms));
    as(
        governor,
        contracts.catalog().publish("publish", governor, id, ManifestJson.write(manifest)));
    return governor;
  }

  private static void revoke(ListedModel model) {
    revoke(model.registrar(), model.id());
  }

  private static void revoke(Address registrar, Bytes32 id) {
    String selector = Keccak.hashUtf8("revoke(address,bytes32,bytes32)").hex().substring(0, 10);
    String data =
        selector
            + "0".repeat(24)
            + Hex.encode(registrar.toArray()).substring(2)
            + id.hex().substring(2)
            + "0".repeat(64);
    anvil.as(contracts.models().governor(), contracts.deployment().place("ModelRegistry"), data);
  }

  @Test
  void anInterruptedRegistrationContinuesAndPaysOnce() {
    Manifest manifest = Manifests.of("interrupted", 0.5);
    for (String step : List.of("Paying", "Registering", "Publishing")) {
      try (Wallet wallet = Wallet.open("crashing")) {
        if (step.equals("Paying")) {
          assertThatThrownBy(() -> wallet.register(manifest, _ -> {}))
              .hasMessageContaining("deposit of $10.00, but");
          wallet.receiveDeposits(2);
        }
        assertThatThrownBy(() ->
                wallet.register(
                    manifest,
                    line -> {
                      if (line.startsWith(step)) {
                        throw new IllegalStateException("crash");
                      }
                    }))
            .hasMessage("crash");
      }
    }
    try (Wallet wallet = Wallet.open("crashing");
        Wallet other = Wallet.open("penniless")) {
      ListedModel listed = wallet.register(manifest, _ -> {});
      assertThat(listed)
          .isEqualTo(
              new ListedModel(ManifestJson.id(manifest), wallet.sender().address(), manifest));
      assertThat(other.register(manifest, _ -> {})).isEqualTo(listed);
      assertThat(contracts.money().tokenBalance(listed.registrar()))
          .isEqualTo(contracts.models().bond());
      assertThat(contracts.money().credit(listed.registrar())).isZero();
    }
  }

  @Test
  void waitsForADepositThatAKilledRunLeftInTheJournal() {
    Manifest manifest = Manifests.of("killed", 0.01);
    BigInteger deposit = contracts.models().bond();
    try (Wallet wallet = Wallet.open("killed")) {
      wallet.receiveDeposits(2);
      as(
          wallet.sender().address(),
          contracts
              .money()
              .approve("approve", contracts.deployment().vault(), deposit.add(deposit)));
      wallet.sender().close();
      wallet
          .sender()
          .enqueue(
              contracts
                  .money()
                  .deposit("model/" + ManifestJson.id(manifest).hex() + "/0", deposit));
    }
    try (Wallet wallet = Wallet.open("killed")) {
      assertThat(contracts.money().tokenBalance(wallet.register(manifest, _ -> {}).registrar()))
          .isEqualTo(deposit);
    }
  }

  @Test
  void aNameMeansTheGovernorsEntryOrElseTheOldestListed() {
    ModelCatalog catalog = new ModelCatalog(contracts);
    try (Wallet wallet = Wallet.open("names")) {
      wallet.receiveDeposits(2);
      ListedModel older = wallet.register(Manifests.of("acme/tiny", 0.01), _ -> {});
      ListedModel newer = wallet.register(Manifests.of("acme/tiny", 0.02), _ -> {});
      assertThat(catalog.select(List.of("acme/tiny", "absent", newer.id().hex())))
          .containsExactly(older, newer);

      revoke(older);
      assertThat(catalog.find("acme/tiny")).contains(newer);
      assertThat(catalog.select(List.of("*"))).contains(newer).doesNotContain(older);
      assertThatThrownBy(() -> wallet.register(older.manifest(), _ -> {}))
          .hasMessageContaining("revoked");
    }
    Manifest official = Manifests.of("acme/tiny", 0.03);
    Address governor =
        listAsGovernor(ModelRegistration.terms(official), ManifestJson.id(official), official);
    assertThat(catalog.find("acme/tiny").orElseThrow().registrar()).isEqualTo(governor);
    assertThat(catalog.select(List.of(ModelCatalog.OF_NETWORK)))
        .allMatch(model -> model.registrar().equals(governor))
        .extracting(ListedModel::manifest)
        .contains(official);
  }

  @Test
  void ignoresAManifestThatIsInvalidOrDiffersFromItsEntry() {
    Manifest stolenName = Manifests.of("famous/model", 0.01);
    listAsGovernor(ModelRegistration.terms(stolenName), ManifestJson.id(stolenName), stolenName);
    assertThat(new ModelCatalog(contracts).find("famous/model")).isEmpty();
    byte[] valid = ManifestJson.write(Manifests.of("valid", 0.01));
    assertThat(
            ModelCatalog.validated(new CatalogCalls.Entry(Address.ZERO, Bytes32.ZERO, true, valid)))
        .isEmpty();
  }

  private static ProgramManifest program(String name) throws IOException {
    String template = Files.readString(Path.of("../../node-agent/programs/hashes/manifest.json"));
    return ProgramManifest.parse(
        template
            .replace("@IMAGE@", "sha256:" + "1".repeat(64))
            .replace("\"hashes\"", "\"" + name + "\"")
            .getBytes(UTF_8));
  }

  @Test
  void aProgramsNameCannotCaptureAnothersId() throws IOException {
    ProgramManifest real = program("real");
    try (Wallet wallet = Wallet.open("squatter")) {
      wallet.receiveDeposits(2);
      for (ProgramManifest each : List.of(program(real.id().hex()), real)) {
        new ModelRegistration(contracts, wallet.sender()).register(each, _ -> {});
      }
    }
    assertThat(ProgramCatalog.listed(contracts))
        .filteredOn(ProgramCatalog.matching(real.id().hex()))
        .containsExactly(real);
  }

  @Test
  void programsAndBuiltInModelsAreFoundWithoutLogs() throws IOException {
    ProgramManifest stored = program("stored");
    try (Wallet wallet = Wallet.open("storer");
        FaultProxy proxy = new FaultProxy(anvil.url());
        RpcEndpoints rpc =
            RpcEndpoints.open(RpcConfig.of(List.of(proxy.url()), AnvilProcess.CHAIN_ID))) {
      wallet.receiveDeposits(1);
      new ModelRegistration(contracts, wallet.sender()).register(stored, _ -> {});
      Bytes32 hash = Keccak.hashUtf8("built in");
      var builtIn = new ModelCalls.Terms(hash, hash, hash, "fp32", 1, 1);
      as(contracts.models().governor(), contracts.models().register("-", builtIn));

      assertThat(
              StoredEntries.read(
                  new AssayContracts(rpc, contracts.deployment()), List.of("built in")))
          .isSubsetOf(contracts.models().all())
          .extracting(ModelCalls.Entry::id)
          .contains(stored.id(), builtIn.id());
      assertThat(proxy.calls("eth_getLogs")).isZero();
    }
  }

  @Test
  void aRevokedProgramStaysRevokedWhenSomebodyRegistersItAgain() throws IOException {
    ProgramManifest flawed = program("flawed");
    Supplier<Set<Bytes32>> revoked = ProgramCatalog.watchRevoked(contracts);
    try (Wallet author = Wallet.open("author");
        Wallet other = Wallet.open("copier")) {
      author.receiveDeposits(1);
      other.receiveDeposits(1);
      new ModelRegistration(contracts, author.sender()).register(flawed, _ -> {});
      assertThat(revoked.get()).doesNotContain(flawed.id());
      revoke(author.sender().address(), flawed.id());
      assertThatThrownBy(
              () -> new ModelRegistration(contracts, other.sender()).register(flawed, _ -> {}))
          .hasMessageContaining("revoked");
    }
    assertThat(revoked.get()).contains(flawed.id());
    assertThat(ProgramCatalog.listed(contracts)).doesNotContain(flawed);
  }
}
