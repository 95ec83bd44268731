package network.assay.testchain.acceptance;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import network.assay.contracts.bindings.TopicGrant;
import network.assay.contracts.bindings.abi.TopicGrantAbi;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.rpc.TxReceipt;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.StructType;
import network.assay.testchain.devnet.Devnet;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.Function;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.generated.Int256;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.abi.datatypes.generated.Uint64;

/** A deployed contracts/src/examples/TopicGrant, and whoever has the key that calls it. */
@SuppressWarnings("rawtypes") // web3j's own signatures
final class Fund implements AutoCloseable {
  /** Of the contract's scores: one, times 127. */
  private static final BigInteger ONE =
      BigInteger.ONE.shiftLeft(40).multiply(BigInteger.valueOf(127));

  private final Devnet devnet;
  private final SqliteStore store;
  private final TransactionSender sender;
  private final Address address;
  private int intents;

  /**
   * Deploys a fund whose steward is this key.
   *
   * @param topic a unit vector
   * @param cosine from which on a text is on topic, in hundredths
   */
  Fund(
      Devnet devnet,
      Path journal,
      Secp256k1.PrivateKey steward,
      BigInteger grant,
      float[] topic,
      int cosine)
      throws Exception {
    this.devnet = devnet;
    this.store = SqliteStore.open(journal);
    this.sender =
        new TransactionSender(
            devnet.rpc(),
            KeySigner.of(steward),
            store,
            SenderConfig.standard(),
            AssayErrors.reasons());
    sender.start();
    byte[] rounded = new byte[topic.length];
    for (int d = 0; d < topic.length; d++) {
      rounded[d] = (byte) Math.round(127 * topic[d]);
    }
    BigInteger threshold = ONE.multiply(BigInteger.valueOf(cosine)).divide(BigInteger.valueOf(100));
    String arguments =
        FunctionEncoder.encodeConstructor(
            List.of(
                of(devnet.contracts().deployment().vault()),
                of(devnet.contracts().deployment().market()),
                of(devnet.contracts().callbacks().router()),
                new Uint256(grant),
                new Int256(threshold),
                new DynamicBytes(rounded)));
    String code = TopicGrant.BINARY.startsWith("0x") ? TopicGrant.BINARY : "0x" + TopicGrant.BINARY;
    address = Address.fromHex(send(TxIntent.create("fund", code + arguments)).contractAddress());
  }

  private static Type of(Address value) {
    return new org.web3j.abi.datatypes.Address(value.hex());
  }

  private TxReceipt send(TxIntent intent) throws Exception {
    return sender.submit(intent).get(60, TimeUnit.SECONDS).requireIncluded();
  }

  private void call(Address to, String function, Type... arguments) throws Exception {
    String data =
        FunctionEncoder.encode(new Function(function, Arrays.asList(arguments), List.of()));
    TxReceipt _ = send(TxIntent.call("call " + intents++, to, data));
  }

  Address address() {
    return address;
  }

  void endow(BigInteger amount) throws Exception {
    TxReceipt _ = send(devnet.contracts().money().faucet("dollars", sender.address(), amount));
    TxReceipt _ = send(devnet.contracts().money().approve("approve", address, amount));
    call(address, "endow", new Uint256(amount));
  }

  /** The contract orders, with its own credit. */
  void apply(Order order, Address author) throws Exception {
    String types =
        Order.TYPE.fields().stream().map(StructType.Field::type).collect(Collectors.joining(","));
    Bytes32 selector = Keccak.hashUtf8("apply_((" + types + "),address)");
    byte[] data =
        Bytes.start()
            .raw(Arrays.copyOf(selector.toArray(), 4))
            .raw(order.words())
            .raw(new byte[12])
            .raw(author)
            .toArray();
    TxReceipt _ = send(TxIntent.call("call " + intents++, address, Hex.encode(data)));
  }

  /** The root that the callback has stored; zero before it. */
  Bytes32 resultOf(long jobId) {
    return new ContractReader(devnet.rpc())
        .read(address, TopicGrantAbi.applications(jobId))
        .plaintextRoot();
  }

  /** Anyone shows a vector under the root that the contract was told. */
  void decide(long jobId, byte[] leaf, Merkle.Tree result, int size) throws Exception {
    List<org.web3j.abi.datatypes.generated.Bytes32> path =
        result.path(0).stream()
            .map(Bytes32::toArray)
            .map(org.web3j.abi.datatypes.generated.Bytes32::new)
            .toList();
    call(
        address,
        "decide",
        new Uint64(new BigInteger(Long.toUnsignedString(jobId))),
        new DynamicBytes(leaf),
        new Uint256(size),
        new DynamicArray<>(org.web3j.abi.datatypes.generated.Bytes32.class, path));
  }

  @Override
  public void close() {
    sender.close();
    store.close();
  }
}
