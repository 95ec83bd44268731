package network.assay.agent.gpu;

import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Path;
import java.util.List;

/** A driver outside the library path, where NVIDIA's GPU Operator installs it. */
final class DriverRoot {
  private static final List<String> FOLDERS =
      List.of("usr/lib64", "usr/lib/x86_64-linux-gnu", "usr/lib/aarch64-linux-gnu");

  private DriverRoot() {}

  /** Once loaded, a library is found by its bare name. The root's own libc stays off the path. */
  @SuppressWarnings("restricted") // Loading the driver's libraries is what this class is for.
  static void load(Path root, String... libraries) {
    for (String folder : FOLDERS) {
      for (String library : libraries) {
        try {
          var _ = SymbolLookup.libraryLookup(root.resolve(folder).resolve(library), Arena.global());
        } catch (IllegalArgumentException _) {
          // Whoever needs the library reports that it is missing.
        }
      }
    }
  }
}
