package network.assay.agent.runtime.container.rental;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * A pipe that holds more than the default 64 KiB, so that its two sides wake less often. Its ends
 * are opened by their paths, and stay open when this is closed.
 */
@SuppressWarnings("restricted") // Java cannot set the size of a pipe.
final class LargePipe implements AutoCloseable {
  private static final int SIZE_BYTES = 256 * 1024;
  private static final int O_CLOEXEC = 0x80000;
  private static final int F_SETPIPE_SZ = 1031;

  private static final MethodHandle PIPE2 =
      handle("pipe2", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle FCNTL =
      handle(
          "fcntl",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle CLOSE =
      handle("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private final int reader;
  private final int writer;

  LargePipe() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment ends = arena.allocate(JAVA_INT, 2);
      if (call(PIPE2, ends, O_CLOEXEC) < 0) {
        throw new IOException("cannot create a pipe: too many files are open");
      }
      reader = ends.getAtIndex(JAVA_INT, 0);
      writer = ends.getAtIndex(JAVA_INT, 1);
    }
    // Above the user's limit for pipes, it keeps its size and is only slower.
    int _ = call(FCNTL, writer, F_SETPIPE_SZ, SIZE_BYTES);
  }

  Path readEnd() {
    return Path.of("/proc/self/fd/" + reader);
  }

  Path writeEnd() {
    return Path.of("/proc/self/fd/" + writer);
  }

  @Override
  public void close() {
    int _ = call(CLOSE, reader);
    int _ = call(CLOSE, writer);
  }

  private static MethodHandle handle(
      String name, FunctionDescriptor type, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
  }

  private static int call(MethodHandle function, Object... arguments) {
    try {
      return (int) function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library", e);
    }
  }
}
