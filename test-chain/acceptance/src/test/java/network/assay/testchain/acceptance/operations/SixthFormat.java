package network.assay.testchain.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.contracts.service.wallet.RelayClient.Progress;
import network.assay.contracts.service.wallet.RelayClient.RelayState;
import network.assay.contracts.service.wallet.WithdrawalClient;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.SecretBackup;
import network.assay.coordinator.client.backup.internal.WalletCipher;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.rental.internal.VolumeKeyring;
import network.assay.oracle.node.store.DowntimeStore;
import network.assay.oracle.tools.OracleToolsCommand;
import org.assertj.core.api.Assertions;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks the records that release 0.6.0 added, while the current services run on its data. */
record SixthFormat(ReleasedData data, AssayContracts contracts, URI coordinator) {
  private static final SecretBackup BACKUP = SecretBackup.on(Assertions::fail);

  /** Call it before the oracles start. All time before a node's first start counts as downtime. */
  static void theOracleKnowsWhenItWasDown(ReleasedData data) throws SQLException {
    String url = "jdbc:sqlite:" + data.file("oracle-0/data/oracle.db");
    try (Connection store = DriverManager.getConnection(url)) {
      assertThat(DowntimeStore.since(store, Bytes32.ZERO, 0))
          .filteredOn(period -> period.fromS() == 0)
          .singleElement()
          .satisfies(period -> assertThat(period.untilS()).isBetween(1L, data.chain.nowS()));
    }
  }

  void theSealedReceiptKeepsItsTextAndItsTee() throws IOException {
    JsonNode recorded = data.json("sealed.json");
    Bytes32 request = Bytes32.fromHex(recorded.required("request").asString());
    Path file = data.file("sealed-proxy/receipts/" + request.hex() + ".json");
    JsonNode stored = JsonMapper.shared().readTree(file);
    var wallet = KeySigner.of(data.layout.key("token-buyer"));
    InferenceReceipt receipt;
    try (InferenceClient client =
        InferenceClient.builder(
                coordinator, contracts.deployment(), wallet, data.file("sealed-proxy"))
            .open()) {
      receipt = client.receipt(request);
    }

    assertThat(receipt.request().message().sealed()).isTrue();
    InferenceReceipt.Content content = receipt.content().orElseThrow();
    assertThat(new String(content.payload().body(), UTF_8)).contains("Hello");
    assertThat(JsonMapper.shared().readTree(content.output()).path("text").asString())
        .isEqualTo(recorded.required("answer").asString());
    TeeSummary tee = receipt.countersignature().orElseThrow().tee().orElseThrow();
    assertThat(tee.hardware()).isEqualTo("SIMULATED TDX without an attested GPU");
    assertThat(tee.weights()).contains("SmolLM2-135M-Instruct");
    assertThat(
            Answers.differences("receipt", stored, JsonMapper.shared().readTree(receipt.toJson())))
        .isEmpty();
    assertThat(
            ReleasedDataTest.run(
                OracleToolsCommand::execute,
                "verify",
                file.toString(),
                "--deployment=" + data.layout.deployment(),
                "--rpc=" + data.chain.url()))
        .contains("ACCEPTED", tee.application());
  }

  /** The chain mines nothing, so only the stored row can report the transaction. */
  void aRepeatedWithdrawalIsNotPaidAgain() {
    JsonNode recorded = data.json("withdrawal.json");
    JsonNode message = recorded.requiredAt("/request/withdrawal");
    Address recipient = Address.fromHex(message.required("recipient").asString());
    Bytes32 nonce = Bytes32.fromHex(message.required("nonce").asString());
    String transaction = recorded.required("transaction").asString();
    var client = new WithdrawalClient(coordinator, contracts.deployment(), consumer());

    assertThat(client.send(recorded.required("request").toString(), Duration.ZERO))
        .isEqualTo(new Progress(RelayState.DONE, transaction, ""));
    assertThat(data.chain.ask("eth_getTransactionReceipt", transaction).path("status").asString())
        .isEqualTo("0x1");
    assertThat(contracts.money().tokenBalance(recipient)).isEqualTo(250_000);

    String other = client.sign(recipient, BigInteger.ONE, nonce, Duration.ofHours(1));
    assertThatThrownBy(() -> client.send(other, Duration.ZERO))
        .hasMessageContaining("already has a withdrawal with this nonce");
  }

  /** The job counted the bytes of an input of 257 KiB. */
  void theWalletsKeyAloneOpensAResult() throws IOException {
    String order;
    try (Stream<Path> results = Files.list(data.file("results"))) {
      Path large = results.filter(it -> Files.exists(it.resolve("large"))).findAny().orElseThrow();
      order = large.getFileName().toString();
    }
    try (ConsumerClient client =
        new ConsumerClient(
            coordinator, contracts.deployment(), consumer(), emptyOrders(), BACKUP)) {
      byte[] result =
          client.result(order).orElseThrow().container().orElseThrow().files().get("result");
      assertThat(result).asString(UTF_8).isEqualTo((257 << 10) + "\n");
    }
  }

  void theWalletsKeyAloneOpensTheVolume() throws IOException {
    var cipher = WalletCipher.of(consumer(), contracts.deployment());
    try (VolumeKeyring keyring =
        new VolumeKeyring(
            coordinator, consumer().address(), cipher, emptyOrders(), List.of(), BACKUP)) {
      assertThat(keyring.list())
          .singleElement()
          .returns("work", VolumeKeyring.Listed::name)
          .returns(true, VolumeKeyring.Listed::recoverable);
      JsonNode access = data.json("volume.json");
      var keys = keyring.find("work").orElseThrow().keys();
      assertThat(keys.password()).isEqualTo(access.required("password").asString());
      assertThat(access.required("repository").asString()).contains(keys.token());
    }
  }

  private Path emptyOrders() throws IOException {
    return Files.createTempDirectory(data.layout.folder(), "other-machine");
  }

  private KeySigner consumer() {
    return KeySigner.of(data.layout.key("consumer"));
  }
}
