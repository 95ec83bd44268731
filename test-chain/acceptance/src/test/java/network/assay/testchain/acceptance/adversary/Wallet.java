package network.assay.testchain.acceptance.adversary;

import java.math.BigInteger;
import java.util.UUID;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.testchain.devnet.Devnet;

/** Sends an account's transactions, one after the other. */
final class Wallet implements AutoCloseable {
  final Secp256k1.PrivateKey key;
  private final Devnet devnet;
  private final SqliteStore store;
  private final TransactionSender sender;

  Wallet(Devnet devnet, String name) {
    this.devnet = devnet;
    key = devnet.layout().key(name);
    store = SqliteStore.open(devnet.layout().folder().resolve(name + "-wallet.db"));
    sender =
        new TransactionSender(
            devnet.rpc(), KeySigner.of(key), store, SenderConfig.standard(), AssayErrors.reasons());
    sender.start();
  }

  void send(Function<String, TxIntent> intent) {
    var _ = sender.submit(intent.apply(UUID.randomUUID().toString())).join().requireIncluded();
  }

  void deposit(BigInteger amount) {
    MoneyCalls money = devnet.contracts().money();
    send(id -> money.approve(id, devnet.contracts().deployment().vault(), amount));
    send(id -> money.deposit(id, amount));
  }

  @Override
  public void close() {
    sender.close();
    store.close();
  }
}
