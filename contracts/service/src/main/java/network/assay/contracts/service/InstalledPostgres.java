package network.assay.contracts.service;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A PostgreSQL installation on this machine. To choose among several, put its directory first on
 * the PATH.
 *
 * @param programs the directory of {@code postgres} and {@code initdb}
 * @param version the major version; a data directory works with only one major version
 */
public record InstalledPostgres(Path programs, int version) {
  /** The oldest supported major version. Older versions have reached their end of life. */
  public static final int OLDEST = 14;

  private static final Pattern VERSION = Pattern.compile("postgres \\(PostgreSQL\\) (\\d{1,4}).*");

  private static final Pattern FOLDER = Pattern.compile("(pgsql-|postgresql@)?\\d{2}");

  /** Where Debian, Ubuntu, Red Hat and Homebrew install the server, outside the PATH. */
  private static final List<String> PACKAGES =
      List.of("/usr/lib/postgresql", "/usr", "/opt/homebrew/opt", "/usr/local/opt");

  /**
   * Returns the first supported server on the PATH, or else the newest system package.
   *
   * @throws ConfigProblem if there is none; the message names the package to install
   */
  public static InstalledPostgres any() {
    return find(version -> version >= OLDEST)
        .orElseThrow(() ->
            new ConfigProblem(
                "PostgreSQL %d or newer is not installed. Install the package postgresql (Debian, Ubuntu, conda-forge, Homebrew)."
                    .formatted(OLDEST)));
  }

  /**
   * Returns the installation that can read data of this major version.
   *
   * @throws ConfigProblem if that version is not installed
   */
  public static InstalledPostgres reading(int version) {
    return find(found -> found == version)
        .orElseThrow(() ->
            new ConfigProblem(
                "The data was written by PostgreSQL %d, which is not installed. Install it, or migrate the data with pg_upgrade."
                    .formatted(version)));
  }

  /**
   * Returns the command line for one of PostgreSQL's programs. PostgreSQL refuses to run as root,
   * so root runs it in a new user namespace. The files that it creates still belong to root.
   */
  public List<String> command(String program) {
    List<String> command = new ArrayList<>();
    if ("root".equals(System.getProperty("user.name"))) {
      command.addAll(List.of("unshare", "-U"));
    }
    command.add(programs.resolve(program).toString());
    return command;
  }

  private static Optional<InstalledPostgres> find(IntPredicate wanted) {
    return Stream.concat(onPath(), inPackages())
        .flatMap(folder -> in(folder).stream())
        .filter(found -> wanted.test(found.version))
        .findFirst();
  }

  private static Stream<Path> onPath() {
    return Stream.of(
            Optional.ofNullable(System.getenv("PATH")).orElse("").split(File.pathSeparator, -1))
        .filter(folder -> !folder.isEmpty())
        .map(Path::of);
  }

  /**
   * Lists the bin directories of the PostgreSQL versions that system packages installed. Within
   * each install location, the newest version comes first.
   */
  private static Stream<Path> inPackages() {
    return PACKAGES.stream()
        .flatMap(root ->
            Optional.ofNullable(new File(root).list()).stream()
                .flatMap(Stream::of)
                .filter(name -> FOLDER.matcher(name).matches())
                .sorted(Comparator.reverseOrder())
                .map(name -> Path.of(root, name, "bin")));
  }

  /** Returns the installation whose postgres program is in, or linked from, this directory. */
  private static Optional<InstalledPostgres> in(Path folder) {
    try {
      Path programs = folder.resolve("postgres").toRealPath().getParent();
      if (programs == null || !Files.isExecutable(programs.resolve("initdb"))) {
        return Optional.empty();
      }
      Process asked =
          new ProcessBuilder(programs.resolve("postgres").toString(), "--version")
              .redirectErrorStream(true)
              .start();
      String answer = new String(asked.getInputStream().readNBytes(256), StandardCharsets.UTF_8);
      Matcher version = VERSION.matcher(answer.strip());
      return version.matches()
          ? Optional.of(new InstalledPostgres(programs, Integer.parseInt(version.group(1))))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
