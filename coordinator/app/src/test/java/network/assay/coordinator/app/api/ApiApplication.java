package network.assay.coordinator.app.api;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.service.spring.ServiceApplication;
import network.assay.coordinator.app.CoordinatorConfig;
import network.assay.coordinator.app.HttpConfiguration;
import network.assay.coordinator.app.TestConfig;
import network.assay.coordinator.app.api.NetworkController.HealthView;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.faucet.Faucet;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** The coordinator's HTTP configuration alone, over the services that a test supplies. */
public final class ApiApplication {
  private ApiApplication() {}

  /**
   * What the interface serves.
   *
   * @param image that the pages propose for containers; empty for none
   */
  public record Parts(
      Database database,
      Chain chain,
      OfferService offerService,
      OrderIntake intake,
      QuoteService quotes,
      ChangeNotifier notifier,
      StoredObjects objects,
      boolean webhooksToPrivateHosts,
      Supplier<HealthView> health,
      Optional<PaidRequests> paid,
      String image) {
    /** Without payments over HTTP 402. */
    public Parts(
        Database database,
        Chain chain,
        OfferService offerService,
        OrderIntake intake,
        QuoteService quotes,
        ChangeNotifier notifier,
        StoredObjects objects,
        boolean webhooksToPrivateHosts,
        Supplier<HealthView> health) {
      this(
          database,
          chain,
          offerService,
          intake,
          quotes,
          notifier,
          objects,
          webhooksToPrivateHosts,
          health,
          Optional.empty(),
          "");
    }
  }

  /** A running interface. */
  public record Running(ConfigurableApplicationContext context) implements AutoCloseable {
    public int port() {
      return ServiceApplication.port(context);
    }

    @Override
    public void close() {
      context.close();
    }
  }

  /** Starts serving without a faucet. */
  public static Running start(Parts parts, String host, int port) {
    return start(parts, host, port, Optional.empty());
  }

  /** Starts serving. Port 0 picks a free one. */
  public static Running start(Parts parts, String host, int port, Optional<Faucet> faucet) {
    return start(parts, host, port, faucet, _ -> {});
  }

  /** Starts serving with the further beans that {@code more} registers. */
  public static Running start(
      Parts parts,
      String host,
      int port,
      Optional<Faucet> faucet,
      Consumer<GenericApplicationContext> more) {
    LongSupplier clockMs = System::currentTimeMillis;
    ServiceApplication application =
        new ServiceApplication("coordinator", HttpConfiguration.class)
            .listen(host, port)
            .properties(HttpConfiguration.PROPERTIES)
            .properties(
                Map.of(
                    "server.shutdown",
                    "immediate",
                    HttpConfiguration.FAUCET,
                    faucet.isPresent(),
                    HttpConfiguration.X402,
                    parts.paid().isPresent()))
            .initializer(more);
    List.of(
            config(parts),
            clockMs,
            parts.database(),
            parts.chain(),
            parts.chain().deployment(),
            parts.offerService(),
            parts.intake(),
            parts.quotes(),
            parts.notifier(),
            parts.objects(),
            parts.health())
        .forEach(application::singleton);
    faucet.ifPresent(application::singleton);
    parts.paid().ifPresent(application::singleton);
    return new Running(application.run());
  }

  private static CoordinatorConfig config(Parts parts) {
    TestConfig config =
        new TestConfig(URI.create("http://127.0.0.1:1"), Path.of("target/no-data-folder"))
            .with("WEBHOOKS_TO_PRIVATE_HOSTS", parts.webhooksToPrivateHosts());
    return (parts.image().isEmpty() ? config : config.with("CONTAINER_IMAGE", parts.image()))
        .build();
  }
}
