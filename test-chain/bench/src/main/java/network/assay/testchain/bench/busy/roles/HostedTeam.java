package network.assay.testchain.bench.busy.roles;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.devnet.KeyOwner;
import network.assay.testchain.devnet.Parallel;

/** A team without a proxy. It divides its money equally among hosted keys. */
public final class HostedTeam implements Team {
  private final KeyOwner owner;
  private final long keyAmount;
  private final List<Address> accounts = new ArrayList<>();

  public HostedTeam(Testnet network, int keys) {
    this.owner =
        new KeyOwner(
            URI.create(network.coordinator().url()),
            network.team().contracts().deployment(),
            KeyFiles.random());
    this.keyAmount = ProtocolTeam.CONSUMER_DOLLARS * 1_000_000L / keys;
    network.team().fundConsumer(wallet());
  }

  @Override
  public Address wallet() {
    return owner.wallet().address();
  }

  @Override
  public String url() {
    return owner.coordinator().toString();
  }

  @Override
  public String createKey(String name) {
    KeyOwner.Key key =
        owner.create(name, keyAmount, ProxyRole.KEY_LIMIT.longValueExact(), List.of());
    accounts.add(key.account());
    return key.secret();
  }

  @Override
  public void stop() {
    var _ =
        Parallel.all(
            accounts.stream()
                .map(account -> Executors.callable(() -> owner.revoke(account), true))
                .toList());
  }

  @Override
  public List<Bill> bills() {
    return accounts.stream()
        .flatMap(account -> owner.receipts(account).stream())
        .map(owner::receipt)
        .map(Bill::of)
        .toList();
  }
}
