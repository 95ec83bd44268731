package network.assay.agent.runtime.container.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.agent.execute.container.SandboxException;
import network.assay.contracts.support.AtomicWriter;

/**
 * Copies the host's sshd, ssh, scp, rsync and restic into one folder, with their libraries and
 * loader. They then run in any image.
 */
public final class RentalTools {
  /** Where a container finds the folder. */
  public static final String INSIDE = "/assay/tools";

  /** The commands that only the nodes of a cluster have in their PATH. */
  public static final String NODE_COMMANDS = INSIDE + "/cluster";

  /** The ssh of an image includes this folder, and the lent one is given the file. */
  public static final String SSH_CONFIG = "/etc/ssh/ssh_config.d/00-assay.conf";

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Pattern LIBRARY = Pattern.compile("(/\\S+) \\(0x");

  /** Those after the shell are for {@code SparseRestore}. */
  private static final List<String> PROGRAMS =
      List.of(
          "sshd", "ssh", "scp", "rsync", "restic", "sh", "grep", "dd", "chown", "chmod", "touch");

  private static final String NSS_WRAPPER = "lib/libnss_wrapper.so";

  /** The programs that sshd starts from OpenSSH 9.8 and 10.0 on, by the setting of their path. */
  private static final Map<String, String> SSHD_HELPERS =
      Map.of("sshdsessionpath", "sshd-session", "sshdauthpath", "sshd-auth");

  private RentalTools() {}

  /** The command that starts one of the programs. */
  public static List<String> command(String program, String... loaderOptions) {
    List<String> words =
        new ArrayList<>(List.of(INSIDE + "/lib/loader", "--library-path", INSIDE + "/lib"));
    words.addAll(List.of(loaderOptions));
    words.add(INSIDE + "/libexec/" + program);
    return words;
  }

  /** The command that starts sshd. Its helpers need {@code LD_LIBRARY_PATH} for their shell. */
  public static List<String> sshd(Path tools) {
    List<String> words = new ArrayList<>(withOwnUsers("sshd"));
    SSHD_HELPERS.forEach((setting, name) -> {
      if (Files.exists(tools.resolve("sbin/" + name))) {
        words.add("-o" + setting + "=" + INSIDE + "/sbin/" + name);
      }
    });
    return words;
  }

  private static List<String> withOwnUsers(String program) {
    return command(program, "--preload", INSIDE + "/" + NSS_WRAPPER);
  }

  /** Why the installed sshd cannot be lent; empty if it can. */
  static Optional<String> unfit() {
    try {
      Path _ = nssWrapper();
      return Optional.empty();
    } catch (SandboxException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.of("the search for sshd was interrupted");
    }
  }

  /** Files are replaced by renaming, because running rentals have the folder mounted. */
  public static void install(Path tools)
      throws SandboxException, IOException, InterruptedException {
    for (String name : PROGRAMS) {
      copyWithLibraries(find(name), tools.resolve("libexec/" + name), tools);
    }
    installSshdHelpers(tools);
    copyWithLibraries(nssWrapper(), tools.resolve(NSS_WRAPPER), tools);
    for (String name : List.of("scp", "rsync")) {
      writeWrapper(tools.resolve("bin/" + name), "/bin/sh", command(name));
    }
    installNodeCommands(tools.resolve("cluster"));
    try (Stream<Path> all = Files.walk(tools)) {
      for (Path path : all.toList()) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    }
  }

  private static void installNodeCommands(Path folder) throws IOException {
    List<String> ssh = new ArrayList<>(command("ssh"));
    ssh.addAll(List.of("-F", SSH_CONFIG));
    writeWrapper(folder.resolve("ssh"), "/bin/sh", ssh);
    // scp would start /usr/bin/ssh, which the image lacks.
    List<String> scp = new ArrayList<>(command("scp"));
    scp.addAll(List.of("-S", NODE_COMMANDS + "/ssh"));
    writeWrapper(folder.resolve("scp"), "/bin/sh", scp);
  }

  private static void installSshdHelpers(Path tools)
      throws SandboxException, IOException, InterruptedException {
    // It prints the built-in settings. An sshd without -G is too old to have helpers.
    List<String> print = List.of(find("sshd").toString(), "-G", "-f", "/dev/null");
    String settings = Commands.run(Map.of(), TIMEOUT, print).out();
    for (Map.Entry<String, String> helper : SSHD_HELPERS.entrySet()) {
      String name = helper.getValue();
      Path wrapper = tools.resolve("sbin/" + name);
      Matcher path = Pattern.compile("(?im)^" + helper.getKey() + " (.+)$").matcher(settings);
      if (path.find()) {
        copyWithLibraries(Path.of(path.group(1)), tools.resolve("libexec/" + name), tools);
        // The host's shell, because an image may have none.
        writeWrapper(wrapper, INSIDE + "/lib/loader " + INSIDE + "/libexec/sh", withOwnUsers(name));
      } else {
        Files.deleteIfExists(wrapper);
      }
    }
  }

  private static void writeWrapper(Path file, String shell, List<String> command)
      throws IOException {
    Files.createDirectories(file.getParent());
    AtomicWriter.STATE.write(
        file, "#!" + shell + "\nexec " + String.join(" ", command) + " \"$@\"\n");
  }

  public static Path find(String program) throws SandboxException {
    return Commands.find(program).orElseThrow(() -> new SandboxException(program + " is missing"));
  }

  /** The shared libraries of a program, with its loader. */
  static List<Path> libraries(Path program) throws SandboxException, InterruptedException {
    // ldd fails for a static program, which needs none.
    String needed = Commands.run(Map.of(), TIMEOUT, List.of("ldd", program.toString())).out();
    return LIBRARY.matcher(needed).results().map(found -> Path.of(found.group(1))).toList();
  }

  private static Path nssWrapper() throws SandboxException, InterruptedException {
    String ldconfig = Commands.find("ldconfig").map(Path::toString).orElse("ldconfig");
    return Commands.must(TIMEOUT, ldconfig, "-p")
        .lines()
        .filter(line -> line.contains("libnss_wrapper.so"))
        .map(line -> Path.of(line.substring(line.indexOf('/'))))
        .findFirst()
        .orElseThrow(() ->
            new SandboxException("libnss_wrapper is missing: install the package libnss-wrapper"));
  }

  private static void copyWithLibraries(Path program, Path target, Path tools)
      throws SandboxException, IOException, InterruptedException {
    copy(program, target);
    for (Path library : libraries(program)) {
      String name = library.getFileName().toString();
      copy(library, tools.resolve("lib").resolve(name.startsWith("ld-") ? "loader" : name));
    }
  }

  private static void copy(Path source, Path target) throws IOException {
    if (Files.exists(target) && Files.mismatch(source, target) < 0) {
      return;
    }
    Files.createDirectories(target.getParent());
    Path part = target.resolveSibling(target.getFileName() + ".part");
    AtomicWriter.UNFLUSHED.writeThrough(part, target, draft -> Files.copy(source, draft));
  }
}
