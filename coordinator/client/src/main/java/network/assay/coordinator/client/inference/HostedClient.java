package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.Charge;
import network.assay.coordinator.client.hosting.internal.HostedAccount;
import network.assay.coordinator.client.hosting.internal.KeyApi;
import network.assay.coordinator.client.hosting.internal.ResponseChannel;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.proxy.responses.ResponseStore;
import network.assay.oracle.inference.catalog.ListedModel;

/** Serves one hosted key with the proxy's client and routes. {@link KeyApi#open} creates it. */
final class HostedClient implements KeyApi {
  private final HostedAccount account;
  private final InferenceClient client;
  private final ProxyRoutes routes;

  HostedClient(HostedAccount account) {
    this.account = account;
    // It opens no connection and no folder.
    InferenceClient.Builder settings =
        InferenceClient.builder(URI.create(""), account.deployment(), account.signer(), Path.of(""))
            .budget(NamedKey.UNLIMITED)
            .tier(account.lowestTier())
            .restartWait(Duration.ofMinutes(3));
    settings.host = Optional.of(account);
    settings.clock = account.clock();
    settings.chain = Optional.of(new HostedChain(account));
    this.client = InferenceClient.hosted(settings);
    this.routes = new ProxyRoutes(client, ResponseStore.none(), NamedKey.OWNER);
  }

  private record HostedChain(HostedAccount account) implements ChainView {
    @Override
    public Optional<ListedModel> model(String nameOrId) {
      return account.model(nameOrId);
    }

    /** Only the balance limits a hosted key, so a closed session need not be read. */
    @Override
    public Optional<Charge> charge(Bytes32 session) {
      return Optional.of(new Charge(BigInteger.ZERO, true));
    }

    @Override
    public Optional<BigInteger> balance(Address wallet) {
      return account.tokens();
    }
  }

  @Override
  public boolean serve(Request request, ResponseChannel response) {
    Reply reply = new Reply(response);
    ProxyRoutes.Route route = routes.find(request.method(), request.rawPath(), request.query());
    ProxyCall call = null;
    var ended = new CountDownLatch(1);
    Thread.startVirtualThread(() -> keepAlive(reply, ended));
    try {
      boolean audit = ProxyCall.asksForAudit(request.audit());
      call = new ProxyCall(client, reply, request.body().get(), audit, NamedKey.OWNER);
      route.action().accept(call);
    } catch (RuntimeException e) {
      route.fail(reply, request.rawPath(), account.refusal(e));
    } finally {
      ended.countDown();
      reply.end();
    }
    return call != null && call.hasPaid();
  }

  private void keepAlive(Reply reply, CountDownLatch ended) {
    try {
      while (!ended.await(client.settings().keepAlivePeriod.toMillis(), TimeUnit.MILLISECONDS)) {
        reply.keepAlive();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public boolean hasSessions() {
    return client.hasSessions();
  }

  @Override
  public void close() {
    client.close();
  }
}
