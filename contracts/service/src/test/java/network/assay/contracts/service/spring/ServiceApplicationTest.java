package network.assay.contracts.service.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.client.HealthReading;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@Tag("integration")
class ServiceApplicationTest {
  @ConfigurationProperties("assay.test")
  record Greeting(String text) {}

  @RestController
  static class Sample {
    final AtomicInteger ticks = new AtomicInteger();
    final CountDownLatch entered = new CountDownLatch(1);
    final CountDownLatch closing = new CountDownLatch(1);
    volatile HealthReading reading = HealthReading.up("fine");
    private final Greeting greeting;

    Sample(Greeting greeting) {
      this.greeting = greeting;
    }

    @Bean
    HealthIndicator chain() {
      return HealthIndicators.of(() -> reading);
    }

    @Scheduled(fixedDelay = 10)
    void blocked() throws InterruptedException {
      closing.await();
    }

    @Scheduled(fixedDelay = 10)
    void tick() {
      ticks.incrementAndGet();
    }

    @EventListener(ContextClosedEvent.class)
    void closing() {
      closing.countDown();
    }

    @GetMapping("/slow")
    String slow() throws InterruptedException {
      entered.countDown();
      closing.await();
      Thread.sleep(300);
      return greeting.text();
    }
  }

  private static ServiceApplication sample() {
    return new ServiceApplication("test", Sample.class).singleton(new Greeting("hello"));
  }

  private static HttpRequest request(int port, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
  }

  private static HttpResponse<String> get(int port, String path)
      throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request(port, path), HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void servesProbesAndMetricsOnlyAndRunsScheduledTasks() throws Exception {
    try (var context = sample().run()) {
      int port = ServiceApplication.port(context);
      Sample sample = context.getBean(Sample.class);
      await().atMost(Duration.ofSeconds(60)).until(() -> sample.ticks.get() > 3);
      assertThat(get(port, "/actuator/health/readiness").body()).isEqualTo("{\"status\":\"UP\"}");
      sample.reading = HealthReading.degraded("slow");
      assertThat(get(port, "/actuator/health/readiness").statusCode()).isEqualTo(200);
      sample.reading = HealthReading.down("gone");
      assertThat(get(port, "/actuator/health/readiness").statusCode()).isEqualTo(503);
      assertThat(get(port, "/actuator/health/liveness").statusCode()).isEqualTo(200);
      assertThat(get(port, "/actuator/health").body()).doesNotContain("gone");
      assertThat(get(port, "/actuator/prometheus").body()).contains("jvm_memory_used_bytes");
      assertThat(get(port, "/actuator/env").statusCode()).isEqualTo(404);
      assertThatThrownBy(() -> sample().listen("127.0.0.1", port).run())
          .isInstanceOf(ServiceStartException.class)
          .hasMessage("Port " + port + " is already in use");
    }
  }

  @Test
  void separatesTheManagementPortAndFinishesRequestsAtShutdown() throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      CompletableFuture<HttpResponse<String>> slow;
      try (var context = sample().management(Optional.of("127.0.0.1:0")).run()) {
        int port = ServiceApplication.port(context);
        int management = ServiceApplication.managementPort(context);
        assertThat(get(management, "/actuator/health/readiness").statusCode()).isEqualTo(200);
        assertThat(get(management, "/actuator/prometheus").statusCode()).isEqualTo(200);
        assertThat(get(management, "/slow").statusCode()).isEqualTo(404);
        assertThat(get(port, "/actuator/prometheus").statusCode()).isEqualTo(404);
        slow = client.sendAsync(request(port, "/slow"), HttpResponse.BodyHandlers.ofString());
        context.getBean(Sample.class).entered.await();
      }
      assertThat(slow.get().body()).isEqualTo("hello");
    }
  }

  @Test
  void laterServicesDoNotDependOnTheFolderOfOneThatStopped() {
    sample().run().close();
    try (var context = sample().run()) {
      var server = (TomcatWebServer) ((WebServerApplicationContext) context).getWebServer();
      assertThat(server.getTomcat().getServer().getCatalinaHome().toPath())
          .isDirectoryContaining("glob:**/release");
    }
  }
}
