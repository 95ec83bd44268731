package network.assay.contracts.cli.config;

import java.nio.file.Path;
import network.assay.contracts.support.ShellWords;

/** The {@code assay} script that started this program. */
public final class Launcher {
  private Launcher() {}

  /** A path that works from any folder. */
  public static String program() {
    String given = System.getProperty("assay.launcher", "assay");
    return given.contains("/") ? Path.of(given).toAbsolutePath().toString() : given;
  }

  /** A command for the user to run in the current folder. */
  public static String printed(String words) {
    return ShellWords.quote(System.getProperty("assay.launcher", "./assay")) + " " + words;
  }
}
