package network.assay.agent.gpu.matrix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Detects whether this process can safely load a library that installs its own signal handlers.
 *
 * <p>The JVM uses SIGSEGV for safepoints and null checks. OpenCL drivers built on LLVM (PoCL, ROCm)
 * replace its handler with a one-shot handler, so the process dies silently when two threads next
 * raise the signal together. The launcher therefore preloads the JDK's {@code libjsig.so}, which
 * runs the drivers' handlers after the JVM's (see "Signal Chaining" in the JDK's Troubleshooting
 * Guide).
 */
final class SignalChaining {
  /** The message for users who started Java without the launcher. */
  static final String ADVICE =
      "OpenCL is disabled, because its drivers can crash Java without signal chaining: start"
          + " through ./assay, or with LD_PRELOAD=$JAVA_HOME/lib/libjsig.so";

  private SignalChaining() {}

  /** Returns whether libjsig.so is loaded, or false if that cannot be determined. */
  static boolean isOn() {
    try (Stream<String> mapped = Files.lines(Path.of("/proc/self/maps"), ISO_8859_1)) {
      return mapped.anyMatch(line -> line.contains("/libjsig.so"));
    } catch (IOException | UncheckedIOException e) {
      return false;
    }
  }
}
