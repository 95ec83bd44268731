package network.assay.agent.runtime.proxy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Creates sockets in the network namespace of another process (setns(2)). A socket stays in the
 * namespace in which it was created, so a dedicated thread enters the namespace, creates the socket
 * and switches back.
 */
@SuppressWarnings("restricted") // setns(2) needs a native call
final class NetNamespace implements AutoCloseable {
  private static final int CLONE_NEWNET = 0x4000_0000;
  private static final int O_RDONLY_CLOEXEC = 0x80000;
  private static final Linker LINKER = Linker.nativeLinker();
  private static final StructLayout STATE = Linker.Option.captureStateLayout();
  private static final VarHandle ERRNO =
      STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

  private static final MethodHandle OPEN =
      handle(
          "open",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
          Linker.Option.captureCallState("errno"),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle SETNS =
      handle(
          "setns",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT),
          Linker.Option.captureCallState("errno"));
  private static final MethodHandle CLOSE =
      handle("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

  private final int descriptor;

  private NetNamespace(int descriptor) {
    this.descriptor = descriptor;
  }

  private static MethodHandle handle(
      String name, FunctionDescriptor type, Linker.Option... options) {
    return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), type, options);
  }

  /** Opens a process's namespace. The handle stays valid even if the pid is reused. */
  static NetNamespace of(long pid) throws IOException {
    return new NetNamespace(openFile("/proc/" + pid + "/ns/net"));
  }

  ServerSocketChannel listener() throws IOException, InterruptedException {
    return inside(() -> ServerSocketChannel.open(StandardProtocolFamily.INET));
  }

  SocketChannel client() throws IOException, InterruptedException {
    return inside(() -> SocketChannel.open(StandardProtocolFamily.INET));
  }

  private <T> T inside(Callable<T> maker) throws IOException, InterruptedException {
    // Initialize the socket classes here, so that anything they start stays in the host's
    // namespace.
    ServerSocketChannel.open(StandardProtocolFamily.INET).close();
    SocketChannel.open(StandardProtocolFamily.INET).close();
    FutureTask<T> made = new FutureTask<>(() -> visit(maker));
    Thread _ = Thread.ofPlatform().daemon().name("net-namespace").start(made);
    try {
      return made.get();
    } catch (ExecutionException e) {
      throw new IOException("no socket inside the container: " + e.getCause(), e);
    }
  }

  private <T> T visit(Callable<T> maker) throws Exception {
    int home = openFile("/proc/thread-self/ns/net");
    try {
      enter(descriptor);
      try {
        return maker.call();
      } finally {
        enter(home);
      }
    } finally {
      closeFile(home);
    }
  }

  private static int openFile(String path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      int got = (int) OPEN.invokeExact(state, arena.allocateFrom(path), O_RDONLY_CLOEXEC);
      if (got < 0) {
        throw new IOException("cannot open " + path + ": errno " + (int) ERRNO.get(state, 0L));
      }
      return got;
    } catch (IOException e) {
      throw e;
    } catch (Throwable e) {
      throw new IOException("cannot call open: " + e, e);
    }
  }

  private static void enter(int namespace) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      int result = (int) SETNS.invokeExact(state, namespace, CLONE_NEWNET);
      if (result < 0) {
        throw new IOException("setns is refused: errno " + (int) ERRNO.get(state, 0L));
      }
    } catch (IOException e) {
      throw e;
    } catch (Throwable e) {
      throw new IOException("cannot call setns: " + e, e);
    }
  }

  private static void closeFile(int descriptor) {
    try {
      int _ = (int) CLOSE.invokeExact(descriptor);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call close", e);
    }
  }

  @Override
  public void close() {
    closeFile(descriptor);
  }
}
