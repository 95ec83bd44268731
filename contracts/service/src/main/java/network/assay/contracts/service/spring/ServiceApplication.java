package network.assay.contracts.service.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.service.ConfigProblem;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.web.server.PortInUseException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Starts a service's Spring Boot application with {@link ServiceConfiguration}.
 *
 * <p>Several services can run in one JVM: the context scans nothing, leaves logging and shutdown
 * hooks to the process, and reads neither application.properties nor the process's environment.
 */
public final class ServiceApplication {
  static final String NAME_PROPERTY = "assay.service";

  private static final Map<String, Object> DEFAULTS =
      Map.ofEntries(
          Map.entry("server.address", "127.0.0.1"),
          Map.entry("server.port", 0),
          Map.entry("server.shutdown", "graceful"),
          Map.entry("spring.lifecycle.timeout-per-shutdown-phase", "5s"),
          Map.entry("spring.threads.virtual.enabled", true),
          Map.entry("spring.mvc.publish-request-handled-events", false),
          Map.entry("spring.mvc.formcontent.filter.enabled", false),
          Map.entry("spring.web.resources.add-mappings", false),
          Map.entry("management.endpoints.web.exposure.include", "health,prometheus"),
          Map.entry("management.endpoints.web.discovery.enabled", false),
          Map.entry("management.endpoint.health.group.readiness.include", "*"),
          Map.entry("management.endpoint.health.status.order", "down,out-of-service,degraded,up"),
          Map.entry("management.metrics.use-global-registry", false));

  static {
    // Tomcat's home is global, and defaults to the first server's temporary folder. Once that is
    // deleted, servers that start together race to create it. Nothing is written to the home, but
    // native libraries are looked up there, so it must not be a shared folder such as /tmp.
    System.getProperties().putIfAbsent("catalina.home", System.getProperty("java.home"));
  }

  private final SpringApplication application = new SpringApplication(ServiceConfiguration.class);
  private final Map<String, Object> properties = new HashMap<>(DEFAULTS);

  /** Prepares the named service with its {@code @Configuration} classes and components. */
  public ServiceApplication(String name, Class<?>... sources) {
    properties.put(NAME_PROPERTY, name);
    application.addPrimarySources(List.of(sources));
    application.setWebApplicationType(WebApplicationType.SERVLET);
    application.setBannerMode(Banner.Mode.OFF);
    application.setLogStartupInfo(false);
    application.setRegisterShutdownHook(false);
    application.setListeners(List.of());
  }

  /** Sets the main HTTP address. Port 0 picks a free one. */
  public ServiceApplication listen(String host, int port) {
    return properties(Map.of("server.address", host, "server.port", port));
  }

  /** Moves the Actuator endpoints to {@code host:port}, where nothing else is served. */
  public ServiceApplication management(Optional<String> address) {
    address.ifPresent(text -> {
      if (!text.matches(".+:\\d{1,5}")) {
        throw new ConfigProblem("managementListen must be host:port, such as 0.0.0.0:9090.");
      }
      int colon = text.lastIndexOf(':');
      properties.put("management.server.address", text.substring(0, colon));
      properties.put("management.server.port", text.substring(colon + 1));
    });
    return this;
  }

  /** Adds or overrides Spring properties. */
  public ServiceApplication properties(Map<String, ?> more) {
    properties.putAll(more);
    return this;
  }

  /** Registers a finished object, such as bound properties. Spring does not close it. */
  public ServiceApplication singleton(Object bean) {
    return initializer(
        context -> context.getBeanFactory().registerSingleton(bean.getClass().getName(), bean));
  }

  /** Runs before the context is refreshed, for example to register optional beans. */
  public ServiceApplication initializer(Consumer<GenericApplicationContext> initializer) {
    application.addInitializers(context -> initializer.accept((GenericApplicationContext) context));
    return this;
  }

  /**
   * Starts the service.
   *
   * @throws ServiceStartException with the reason in one sentence
   */
  public ConfigurableApplicationContext run() {
    var environment = new StandardEnvironment();
    var sources = environment.getPropertySources();
    sources.remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
    sources.addFirst(new MapPropertySource("service", properties));
    application.setEnvironment(environment);
    try {
      return application.run();
    } catch (RuntimeException e) {
      throw new ServiceStartException(reason(e), e);
    }
  }

  /** The main HTTP port of a running service. */
  public static int port(ConfigurableApplicationContext context) {
    return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
  }

  /** The port of the Actuator endpoints. */
  public static int managementPort(ConfigurableApplicationContext context) {
    return context
        .getEnvironment()
        .getProperty("local.management.port", Integer.class, port(context));
  }

  private static String reason(Throwable failure) {
    Throwable cause = failure.getCause();
    boolean wrapper =
        failure.getClass().getName().matches("org\\.(springframework|apache\\.catalina)\\..*")
            && !(failure instanceof PortInUseException);
    return wrapper && cause != null ? reason(cause) : String.valueOf(failure.getMessage());
  }
}
