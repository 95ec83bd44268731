package network.assay.coordinator.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServletRequest;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WakeFilterTest {
  @ParameterizedTest
  @CsvSource({
    "POST, /v1/inference/sessions, true",
    "GET, /v1/inference/offers, true",
    "POST, /quote, true",
    "GET, /, false",
    "GET, /robots.txt, false",
    "GET, /v1/health, false",
    "POST, /v1/inference/receipts, false",
    "GET, /network.json, false"
  })
  void onlyTheApiWakesACoordinator(String method, String path, boolean wakes) throws Exception {
    var woken = new AtomicBoolean();
    var request =
        (HttpServletRequest)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HttpServletRequest.class},
                (_, called, _) -> called.getName().equals("getMethod") ? method : path);
    new WakeFilter(() -> woken.set(true)).doFilterInternal(request, null, (_, _) -> {});
    assertThat(woken.get()).isEqualTo(wakes);
  }
}
