package network.assay.agent.gpu.matrix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A C library whose functions take 32-bit integers ({@link Integer}), 64-bit integers and sizes
 * ({@link Long}) and pointers ({@link MemorySegment}), and return an int or a pointer. This covers
 * all functions of OpenCL, NVRTC and the CUDA driver that the agent uses. A function's signature is
 * inferred from the arguments of its first call.
 */
final class NativeLibrary {
  private interface Loader {
    SymbolLookup load(String name, Arena lifetime);
  }

  @SuppressWarnings("restricted") // this class exists to load native libraries
  private static final Loader LOADER = SymbolLookup::libraryLookup;

  private final SymbolLookup symbols;
  private final Map<String, MethodHandle> functions = new ConcurrentHashMap<>();

  NativeLibrary(SymbolLookup symbols) {
    this.symbols = symbols;
  }

  /** Loads the first of the named libraries that is installed. */
  static Optional<NativeLibrary> open(String... names) {
    return Arrays.stream(names).flatMap(name -> lookup(name).stream()).findFirst();
  }

  private static Optional<NativeLibrary> lookup(String name) {
    try {
      return Optional.of(new NativeLibrary(LOADER.load(name, Arena.global())));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Calls a function that returns an int. */
  int call(String function, Object... arguments) {
    return (int) invoke(function, JAVA_INT, arguments);
  }

  /** Calls a function that returns a pointer. */
  MemorySegment pointer(String function, Object... arguments) {
    return (MemorySegment) invoke(function, ADDRESS, arguments);
  }

  private Object invoke(String function, MemoryLayout result, Object... arguments) {
    try {
      return functions
          .computeIfAbsent(function, name -> bind(name, result, arguments))
          .invokeWithArguments(arguments);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("a native call cannot throw a checked exception", e);
    }
  }

  @SuppressWarnings("restricted") // this class exists to call native libraries
  private MethodHandle bind(String name, MemoryLayout result, Object... arguments) {
    MemorySegment symbol =
        symbols
            .find(name)
            .orElseThrow(() ->
                new EngineException(
                    "the driver's library has no function " + name + ": update it"));
    MemoryLayout[] layouts =
        Arrays.stream(arguments).map(NativeLibrary::layout).toArray(MemoryLayout[]::new);
    return Linker.nativeLinker().downcallHandle(symbol, FunctionDescriptor.of(result, layouts));
  }

  private static MemoryLayout layout(Object argument) {
    return switch (argument) {
      case Integer _ -> JAVA_INT;
      case Long _ -> JAVA_LONG;
      default -> ADDRESS;
    };
  }
}
