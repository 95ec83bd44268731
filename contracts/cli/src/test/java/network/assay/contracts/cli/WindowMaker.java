package network.assay.contracts.cli;

import java.math.BigInteger;
import java.util.List;
import java.util.TreeMap;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;

/** A provider that commits windows without charges. */
record WindowMaker(
    AnvilProcess chain, AssayContracts contracts, Address provider, Secp256k1.PrivateKey device) {
  static final Bytes32 SEED = Keccak.hashUtf8("seed");
  static final Bytes32 SEED_HASH = Keccak.hash(SEED.toArray());

  void join(Address minter) {
    BigInteger bond = contracts.inference().params().bond();
    MoneyCalls money = contracts.money();
    var registration =
        new DeviceRegistration(
            provider,
            device.address(),
            Keccak.hashUtf8("cpu"),
            Keccak.hashUtf8("d"),
            4_000_000_000L);
    send(minter, money.faucet("-", provider, bond));
    send(provider, money.approve("-", contracts.deployment().vault(), bond));
    send(provider, money.deposit("-", bond));
    send(provider, money.addStake("-", bond));
    send(
        provider,
        contracts
            .devices()
            .register(
                "-",
                registration,
                registration.sign(contracts.deployment().devicesDomain(), device)));
    send(provider, contracts.inference().join("-"));
  }

  Bytes32 commit(long responses, List<Secp256k1.PrivateKey> certifiers) {
    Eip712Domain domain = contracts.inference().domain();
    var window =
        new InferenceWindow(
            device.address(),
            Bytes32.ZERO,
            1,
            Bytes32.ZERO,
            responses,
            Keccak.hashUtf8(""),
            BigInteger.ZERO,
            BigInteger.ZERO,
            Bytes32.ZERO);
    var ack = new WindowAck(window.digest(domain), SEED_HASH);
    var certificate = new TreeMap<Address, SignedMessage<WindowAck>>();
    for (Secp256k1.PrivateKey key : certifiers) {
      certificate.put(key.address(), new SignedMessage<>(ack, ack.sign(domain, key)));
    }
    send(provider, contracts.inference().commit("-", window, List.of(), certificate));
    return ack.window();
  }

  private void send(Address from, TxIntent intent) {
    chain.as(from, intent.to().orElseThrow(), intent.data());
  }
}
