package network.assay.agent.gpu.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import org.junit.jupiter.api.Test;

class DeviceMemoryTest {
  private final List<Object> held = new ArrayList<>();

  private Object answer(Method method, Object[] arguments) {
    switch (method.getName()) {
      case "allocate" -> {
        held.add(new Accelerator.Buffer(held.size(), (long) arguments[0]));
        return held.getLast();
      }
      case "release" -> held.remove(arguments[0]);
      case "run" -> throw new EngineException("The kernel failed.");
      default -> {}
    }
    return null;
  }

  @Test
  void aFailedFillReleasesItsMemory() {
    Accelerator card =
        (Accelerator)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Accelerator.class},
                (_, method, arguments) -> answer(method, arguments));

    assertThatThrownBy(() -> DeviceMemory.fill(card, Bytes32.ZERO, 1 << 12))
        .hasMessage("The kernel failed.");
    assertThat(held).isEmpty();
  }
}
