package network.assay.agent.runtime.container.host;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/**
 * This process's umask. It would otherwise reach containers, through the files that the agent gives
 * them and through {@code runc exec}. Keys, journals and runs' folders set their own modes.
 */
public final class Umask {
  static final int USUAL = 0022;

  private Umask() {}

  /** Returns the previous one. */
  @SuppressWarnings("restricted") // Java has no API for it.
  public static int set(int mask) {
    Linker linker = Linker.nativeLinker();
    MethodHandle umask =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("umask"), FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    try {
      return (int) umask.invokeExact(mask);
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot set the umask.", e);
    }
  }
}
