package network.assay.coordinator.app;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.coordinator.app.agents.OracleDirectory;
import network.assay.coordinator.app.api.AcceptanceController;
import network.assay.coordinator.app.api.ApiWebConfiguration;
import network.assay.coordinator.app.api.BackupController;
import network.assay.coordinator.app.api.BooksController;
import network.assay.coordinator.app.api.ComplaintController;
import network.assay.coordinator.app.api.DescriptionController;
import network.assay.coordinator.app.api.DrainingProtocol;
import network.assay.coordinator.app.api.FacilitatorController;
import network.assay.coordinator.app.api.FaucetController;
import network.assay.coordinator.app.api.FiguresController;
import network.assay.coordinator.app.api.InputKeyController;
import network.assay.coordinator.app.api.JobController;
import network.assay.coordinator.app.api.JobQueryService;
import network.assay.coordinator.app.api.LimitFilter;
import network.assay.coordinator.app.api.ModelFileController;
import network.assay.coordinator.app.api.ModelsController;
import network.assay.coordinator.app.api.NetworkController;
import network.assay.coordinator.app.api.NetworkController.HealthView;
import network.assay.coordinator.app.api.ObjectController;
import network.assay.coordinator.app.api.PaidJobController;
import network.assay.coordinator.app.api.ProblemHandler;
import network.assay.coordinator.app.api.QueryTimeoutFilter;
import network.assay.coordinator.app.api.QuoteController;
import network.assay.coordinator.app.api.ReceiptAccess;
import network.assay.coordinator.app.api.ReportsController;
import network.assay.coordinator.app.api.RunningRequests;
import network.assay.coordinator.app.api.StreamController;
import network.assay.coordinator.app.api.VoucherController;
import network.assay.coordinator.app.api.WakeFilter;
import network.assay.coordinator.app.builtin.ChatController;
import network.assay.coordinator.app.builtin.EmbeddingsController;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.complaint.ComplaintService;
import network.assay.coordinator.app.faucet.InvitationController;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.jobs.StopService;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.openapi.OpenApiController;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.orders.TopUpService;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.uploads.Payers;
import network.assay.coordinator.app.web.AccountPage;
import network.assay.coordinator.app.web.BuyPage;
import network.assay.coordinator.app.web.ChatPage;
import network.assay.coordinator.app.web.FaucetPage;
import network.assay.coordinator.app.web.FiguresPages;
import network.assay.coordinator.app.web.FundPage;
import network.assay.coordinator.app.web.ManualPage;
import network.assay.coordinator.app.web.MarketPage;
import network.assay.coordinator.app.web.OrderPage;
import network.assay.coordinator.app.web.PageFrame;
import network.assay.coordinator.app.web.PageProblems;
import network.assay.coordinator.app.web.ReclaimPage;
import network.assay.coordinator.app.web.SecurityHeaders;
import network.assay.coordinator.app.web.UnknownAddress;
import network.assay.coordinator.app.web.VerifyPage;
import network.assay.coordinator.app.web.explorer.ExplorerConfiguration;
import network.assay.coordinator.pay.X402;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.thymeleaf.autoconfigure.ThymeleafAutoConfiguration;
import org.springframework.boot.tomcat.TomcatConnectorCustomizer;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.cors.CorsConfiguration;
import org.springframework.web.filter.CorsFilter;

/** The HTTP API and the web pages. Spring injects the constructors of the imported classes. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration(ThymeleafAutoConfiguration.class)
@Import({
  AcceptanceController.class,
  VoucherController.class,
  BackupController.class,
  ApiWebConfiguration.class,
  ComplaintController.class,
  ComplaintService.class,
  FiguresController.class,
  FiguresService.class,
  ReportsController.class,
  InputKeyController.class,
  JobQueryService.class,
  ModelsController.class,
  ObjectController.class,
  ModelFileController.class,
  OpenApiController.class,
  ProblemHandler.class,
  QueryTimeoutFilter.class,
  QuoteController.class,
  StreamController.class,
  AccountPage.class,
  ChatPage.class,
  ExplorerConfiguration.class,
  FiguresPages.class,
  FundPage.class,
  ManualPage.class,
  MarketPage.class,
  OrderPage.class,
  PageFrame.class,
  PageProblems.class,
  ReclaimPage.class,
  SecurityHeaders.class,
  UnknownAddress.class,
  VerifyPage.class
})
public class HttpConfiguration {
  /** The property that enables the faucet's routes. */
  public static final String FAUCET = "assay.coordinator.faucet";

  /** The property that enables the route of invitations. */
  public static final String INVITATIONS = "assay.coordinator.invitations";

  /** The property that enables the routes for payments over HTTP 402. */
  public static final String X402 = "assay.coordinator.x402";

  /** The Spring properties of the web server. */
  public static final Map<String, Object> PROPERTIES =
      Map.ofEntries(
          Map.entry("server.tomcat.accept-count", 4_096),
          Map.entry("server.tomcat.max-keep-alive-requests", 1_000),
          // A client that is still writing an oversized body would see a reset instead of the 413.
          Map.entry("server.tomcat.max-swallow-size", "64MB"),
          Map.entry("server.tomcat.connection-timeout", "10s"),
          Map.entry("server.max-http-request-header-size", "16KB"),
          // Three payment options, each with its Order, make a header of 9 KB.
          Map.entry("server.tomcat.max-http-response-header-size", "16KB"),
          // Behind a TLS proxy, an absolute redirect would lead to http://.
          Map.entry("server.tomcat.use-relative-redirects", true),
          Map.entry("server.compression.enabled", true),
          Map.entry(
              "server.compression.mime-types",
              "text/html,text/css,text/javascript,application/json"),
          Map.entry("spring.thymeleaf.prefix", "classpath:/assay/coordinator/pages/"),
          Map.entry("spring.mvc.static-path-pattern", "/assets/**"),
          Map.entry("spring.web.resources.add-mappings", true),
          Map.entry(
              "spring.web.resources.static-locations", "classpath:/assay/coordinator/assets/"),
          // Asset URLs contain a hash of the content, so browsers can cache them for a year.
          Map.entry("spring.web.resources.chain.strategy.content.enabled", true),
          Map.entry("spring.web.resources.cache.cachecontrol.max-age", "365d"));

  /**
   * OpenAI clients send the slash in a model id as {@code %2F}, which Tomcat refuses by default.
   */
  @Bean
  TomcatConnectorCustomizer encodedSlashes() {
    return connector -> connector.setEncodedSolidusHandling("passthrough");
  }

  /**
   * Any page may call the API. It has no cookies, so a page can do only what any program on its
   * visitor's network can. This filter comes first, so that a page can read why a limit refused it.
   */
  @Bean
  FilterRegistrationBean<CorsFilter> crossOrigin() {
    CorsConfiguration any = new CorsConfiguration();
    any.addAllowedOrigin(CorsConfiguration.ALL);
    any.addAllowedMethod(CorsConfiguration.ALL);
    any.addAllowedHeader(CorsConfiguration.ALL);
    any.addExposedHeader(CorsConfiguration.ALL);
    any.setMaxAge(Duration.ofDays(1));
    var filter = new FilterRegistrationBean<>(new CorsFilter(_ -> any));
    filter.addUrlPatterns("/v1/*", "/api/v1/*", "/x402/*", "/network.json");
    filter.setOrder(Ordered.HIGHEST_PRECEDENCE);
    return filter;
  }

  @Bean
  LimitFilter limitFilter(
      CoordinatorConfig config, ObjectProvider<Payers> payers, LongSupplier clockMs) {
    // Spring creates filters first, which must not change the order in which the modules start.
    Supplier<Payers> later = SingletonSupplier.of(() -> payers.getIfAvailable(() -> Payers.NONE));
    return new LimitFilter(config.limits(), request -> later.get().of(request), clockMs);
  }

  @Bean
  RunningRequests runningRequests() {
    return new RunningRequests(InstantSource.system());
  }

  @Bean
  static WebServerFactoryCustomizer<TomcatServletWebServerFactory> drainingProtocol() {
    return factory -> factory.setProtocol(DrainingProtocol.class.getName());
  }

  @Bean
  WakeFilter wakeFilter(ObjectProvider<Chain> chain) {
    Supplier<Chain> later = SingletonSupplier.of(chain::getObject);
    return new WakeFilter(() -> later.get().keepAwake());
  }

  @Bean
  Eip712Domain marketDomain(Deployment at) {
    return at.marketDomain();
  }

  @Bean
  JobController jobController(
      CoordinatorConfig config,
      Database database,
      Chain chain,
      OrderIntake intake,
      JobQueryService queries,
      StoredObjects objects,
      LongSupplier clockMs) {
    var stops = new StopService(database, chain.signatures(), clockMs);
    var topUps = new TopUpService(database, chain, clockMs, intake::wake);
    return new JobController(
        intake,
        stops,
        topUps,
        database,
        queries,
        objects,
        new ReceiptAccess(database, chain),
        config.webhooksToPrivateHosts());
  }

  @Bean
  NetworkController networkController(
      CoordinatorConfig config, Chain chain, OfferService offers, Supplier<HealthView> health) {
    return new NetworkController(chain, offers, health, config.containerImage().orElse(""));
  }

  @Bean
  BooksController booksController(Database database, Deployment at) {
    return new BooksController(database, at.tokenName());
  }

  @Bean
  DescriptionController descriptionController(
      CoordinatorConfig config, Deployment at, Optional<OracleDirectory> oracles) {
    return new DescriptionController(
        config.dataFolder(), at, oracles.map(OracleDirectory::described));
  }

  @Bean
  BuyPage buyPage(CoordinatorConfig config, OfferService offers, QuoteService quotes) {
    return new BuyPage(offers, quotes, config.containerImage().orElse(""));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBooleanProperty(FAUCET)
  @Import({FaucetController.class, FaucetPage.class})
  static class FaucetRoutes {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBooleanProperty(INVITATIONS)
  @Import(InvitationController.class)
  static class InvitationRoutes {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBooleanProperty(X402)
  @Import({EmbeddingsController.class, ChatController.class, PaidJobController.class})
  static class X402Routes {
    @Bean
    FacilitatorController facilitatorController(PaidRequests paid) {
      return new FacilitatorController(paid.facilitator());
    }
  }
}
