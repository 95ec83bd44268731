package network.assay.agent.gpu.matrix;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import network.assay.agent.gpu.matrix.Accelerator.Buffer;

/** Copies kernel arguments into native memory. */
final class NativeArguments {
  private NativeArguments() {}

  static MemorySegment value(Arena arena, Object argument) {
    return switch (argument) {
      case Buffer buffer -> arena.allocateFrom(JAVA_LONG, buffer.handle());
      case Long number -> arena.allocateFrom(JAVA_LONG, (long) number);
      case Integer number -> arena.allocateFrom(JAVA_INT, (int) number);
      default -> throw new IllegalArgumentException("no kernel takes a " + argument.getClass());
    };
  }
}
