package network.assay.testchain.acceptance.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.testing.Abi;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.Json;
import network.assay.testchain.devnet.AssayHome;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.generated.Uint8;
import tools.jackson.databind.JsonNode;

/**
 * A Safe from its makers' bytecode, whose two owners must both sign. Anvil's own account pays the
 * gas.
 *
 * @param multiSend the library with which Safe{Wallet} executes a batch in one transaction
 */
record Safe(RpcEndpoints rpc, Address address, Address multiSend) {
  private static final String ARTIFACTS =
      "coordinator/app/web/node_modules/@safe-global/safe-smart-account/build/artifacts/contracts";
  private static final int DELEGATE_CALL = 1;
  private static final int DATA_BYTES_MAX = 1 << 20;
  private static final Type<?> NONE = Abi.address(Address.ZERO);
  private static final Type<?> ZERO = Abi.u256(BigInteger.ZERO);

  /** A Safe takes signatures in the order of their signers' addresses. */
  private static final List<Secp256k1.PrivateKey> OWNERS =
      Stream.of("first owner", "second owner")
          .map(name -> Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray()))
          .sorted(Comparator.comparing(key -> key.address().hex()))
          .toList();

  static Safe deploy(RpcEndpoints rpc) throws IOException {
    String setup =
        Abi.call(
            "setup",
            Abi.addresses(OWNERS.stream().map(Secp256k1.PrivateKey::address).toList()),
            Abi.u256(BigInteger.valueOf(OWNERS.size())),
            NONE,
            bytes("0x"),
            NONE,
            NONE,
            ZERO,
            NONE);
    Address singleton = create(rpc, "Safe.sol/Safe");
    Address factory = create(rpc, "proxies/SafeProxyFactory.sol/SafeProxyFactory");
    String data = Abi.call("createProxyWithNonce", Abi.address(singleton), bytes(setup), ZERO);
    Address proxy = Address.of(call(rpc, factory, data).toArray(), 12);
    JsonNode _ = send(rpc, Optional.of(factory), data);
    return new Safe(rpc, proxy, create(rpc, "libraries/MultiSendCallOnly.sol/MultiSendCallOnly"));
  }

  /** Both owners sign a batch file of the Transaction Builder, and its calls must all succeed. */
  void execute(Path file) throws IOException {
    JsonNode batch = Json.mapper().readTree(Files.readString(file));
    assertThat(batch.at("/meta/createdFromSafeAddress").asString())
        .isEqualToIgnoringCase(address.hex());
    assertThat(batch.path("transactions")).as("the calls of %s", file).isNotEmpty();
    String calls =
        batch.path("transactions").valueStream().map(Safe::packed).collect(Collectors.joining());
    String data = Abi.call("multiSend", bytes("0x" + calls));

    Bytes32 nonce = call(rpc, address, Abi.call("nonce"));
    Type<?> number = Abi.u256(new BigInteger(1, nonce.toArray()));
    Bytes32 hash = call(rpc, address, transaction("getTransactionHash", data, number));
    String signatures =
        OWNERS.stream()
            .map(owner -> owner.sign(hash).hex().substring(2))
            .collect(Collectors.joining("", "0x", ""));
    JsonNode _ =
        send(rpc, Optional.of(address), transaction("execTransaction", data, bytes(signatures)));
  }

  /** MultiSend's encoding: the operation, the target, the value, the data's length and the data. */
  private static String packed(JsonNode call) {
    String data = call.path("data").asString().substring(2);
    return "00%s%064x%064x%s"
        .formatted(
            call.path("to").asString().toLowerCase(Locale.ROOT).substring(2),
            new BigInteger(call.path("value").asString()),
            data.length() / 2,
            data);
  }

  /** Without a refund of gas, the Safe reverts if the batch does. */
  private String transaction(String function, String data, Type<?> last) {
    List<Type<?>> arguments = new ArrayList<>();
    arguments.addAll(List.of(Abi.address(multiSend), ZERO, bytes(data), new Uint8(DELEGATE_CALL)));
    arguments.addAll(List.of(ZERO, ZERO, ZERO, NONE, NONE, last));
    return Abi.call(function, arguments.toArray(Type<?>[]::new));
  }

  private static Type<?> bytes(String hex) {
    return Abi.bytes(Hex.decode(hex, DATA_BYTES_MAX));
  }

  private static Address create(RpcEndpoints rpc, String contract) throws IOException {
    Path artifact = AssayHome.find().resolve(ARTIFACTS).resolve(contract + ".json");
    String code = Json.mapper().readTree(Files.readString(artifact)).path("bytecode").asString();
    return Address.fromHex(send(rpc, Optional.empty(), code).path("contractAddress").asString());
  }

  private static Bytes32 call(RpcEndpoints rpc, Address to, String data) {
    return Bytes32.fromHex(
        ask(rpc, "eth_call", Map.of("to", to.hex(), "data", data), "latest").asString());
  }

  private static JsonNode send(RpcEndpoints rpc, Optional<Address> to, String data) {
    String from = ask(rpc, "eth_accounts").path(0).asString();
    Map<String, String> transaction =
        to.map(target -> Map.of("from", from, "to", target.hex(), "data", data))
            .orElse(Map.of("from", from, "data", data));
    JsonNode receipt = ask(rpc, "eth_sendTransactionSync", transaction);
    assertThat(receipt.path("status").asString()).as("%s", receipt).isEqualTo("0x1");
    return receipt;
  }

  private static JsonNode ask(RpcEndpoints rpc, String method, Object... parameters) {
    return rpc.read(method, node -> node.call(method, List.of(parameters), answer -> answer));
  }
}
