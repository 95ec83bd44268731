package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.files.StateFiles;

/**
 * Copies the host's sshd, scp, rsync and restic into one folder, with their libraries and loader.
 * They then run in any image.
 */
final class RentalTools {
  /** Where a container finds the folder. */
  static final String INSIDE = "/assay/tools";

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Pattern LIBRARY = Pattern.compile("(/\\S+) \\(0x");

  private RentalTools() {}

  /** The command that starts one of the programs. */
  static List<String> command(String program, String... loaderOptions) {
    List<String> words =
        new ArrayList<>(List.of(INSIDE + "/lib/loader", "--library-path", INSIDE + "/lib"));
    words.addAll(List.of(loaderOptions));
    words.add(INSIDE + "/libexec/" + program);
    return words;
  }

  /** Why the installed sshd cannot be lent; empty if it can. */
  static Optional<String> unfit() {
    try {
      Path _ = nssWrapper();
      byte[] sshd = Files.readAllBytes(Commands.find("sshd").orElseThrow());
      return new String(sshd, StandardCharsets.ISO_8859_1).contains("sshd-session")
          ? Optional.of(
              "rentals need an sshd older than OpenSSH 9.8, which is a single program: put one in PATH")
          : Optional.empty();
    } catch (SandboxException | IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.of("the search for sshd was interrupted");
    }
  }

  /** Files are replaced by renaming, because running rentals have the folder mounted. */
  static void install(Path tools) throws SandboxException, IOException, InterruptedException {
    for (String name : List.of("sshd", "scp", "rsync", "restic")) {
      Path program =
          Commands.find(name).orElseThrow(() -> new SandboxException(name + " is missing"));
      copyWithLibraries(program, tools.resolve("libexec/" + name), tools);
    }
    copyWithLibraries(nssWrapper(), tools.resolve("lib/libnss_wrapper.so"), tools);
    for (String name : List.of("scp", "rsync")) {
      Path wrapper = tools.resolve("bin/" + name);
      Files.createDirectories(wrapper.getParent());
      StateFiles.write(wrapper, "#!/bin/sh\nexec " + String.join(" ", command(name)) + " \"$@\"\n");
    }
    try (Stream<Path> all = Files.walk(tools)) {
      for (Path path : all.toList()) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    }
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
    // It fails for a static program, which needs no library.
    String needed = Commands.run(Map.of(), TIMEOUT, List.of("ldd", program.toString())).out();
    for (MatchResult found : LIBRARY.matcher(needed).results().toList()) {
      Path library = Path.of(found.group(1));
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
    Files.copy(source, part, StandardCopyOption.REPLACE_EXISTING);
    Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
  }
}
