package network.assay.contracts.cli.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.compose.ComposeProject;
import network.assay.contracts.service.compose.ComposeProject.Service;
import network.assay.contracts.support.ShellWords;

/**
 * The containers of a team's folder. The team may have edited its Compose file, so this changes
 * single lines, and never adds a service.
 */
record TeamServices(TeamFolder folder) {
  private static final String HASH = "      CONFIG_HASH: ";
  private static final String ENVIRONMENT = "    environment:\n";
  private static final String READ_AT_START =
      "{oracle.json,agent.json,coordinator.json,deployment.json,oracle.key,tls.pem,*.yml}";
  private static final Pattern USER = Pattern.compile("(?m)^  user: \"(\\d+:\\d+)\"");

  /** Whether {@code up} starts this service. */
  boolean has(String name) {
    try {
      return service(Files.readString(file()), name).isPresent();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Takes a service out of Compose and Prometheus. The next {@code up} removes its container. */
  void remove(String name) throws IOException {
    FileEdits edits = new FileEdits();
    Path targets = folder.root().resolve("config/prometheus/prometheus.yml");
    if (Files.exists(targets)) {
      edits.put(targets, edits.text(targets).replaceAll(".*\\{instance: " + name + "}.*\n", ""));
    }
    edits.save();
    String text = Files.readString(file());
    // A plain "up" stops a service without replicas, but not one whose block is gone.
    String removed = "  " + name + ": {<<: *assay, scale: 0} # removed\n\n";
    refresh(service(text, name).map(old -> text.replace(old, removed)).orElse(text));
  }

  /**
   * Makes the next {@code up} recreate the containers whose files have changed, and gives new files
   * to the containers' user.
   */
  void refresh() throws IOException {
    refresh(Files.readString(file()));
  }

  /** Like {@link #refresh()}, with a new text for the Compose file. */
  void refresh(String compose) throws IOException {
    List<Service> running =
        roles().stream().filter(role -> service(compose, role.name()).isPresent()).toList();
    String text = withHash(compose, "prometheus", "config/prometheus");
    for (Service role : running) {
      text = withHash(text, role.name(), role.folder());
    }
    Matcher user = USER.matcher(text);
    if (user.find()) {
      String ids = new ComposeProject(folder.root(), running, Optional.empty()).own(user.group(1));
      text = user.replaceFirst("  user: \"" + ids + "\"");
    }
    new FileEdits().put(file(), text).save();
  }

  String upCommand() {
    return "docker compose --project-directory %s up --detach --wait"
        .formatted(ShellWords.quote(folder.root()));
  }

  /** Prints a command's result, and the command that applies it. */
  void report(FolderOptions options, String status, String next) {
    options.print(
        Map.of("status", status, "next", next, "up", upCommand()),
        status.equals("done") ? next + "\nApply it with:  " + upCommand() : next);
  }

  Path file() {
    return folder.root().resolve(ComposeProject.FILE);
  }

  /** The roles whose folders are here, also those that run without Compose. */
  List<Service> roles() {
    List<Service> roles =
        NetworkSetup.services().stream().filter(role -> !Files.notExists(config(role))).toList();
    for (Service role : roles) {
      if (!Files.isWritable(config(role))) {
        throw new ConfigProblem(
            "Cannot change " + config(role) + ". Run this as its owner or root.");
      }
    }
    return roles;
  }

  Path config(Service role) {
    return folder.root().resolve(role.folder()).resolve(role.role() + ".json");
  }

  /** A service's lines. A removed service has only one, which does not match. */
  static Optional<String> service(String compose, String name) {
    String pattern = "(?m)^  " + name + ": *(#.*)?\n((   .*| *#.*| *)\n)*?(?= {0,2}[^ #\n]|\\z)";
    Matcher block = Pattern.compile(pattern).matcher(compose);
    return block.find() ? Optional.of(block.group()) : Optional.empty();
  }

  /**
   * Compose recreates a container only if its definition changes. A service gets its first hash
   * when one of its files is newer than the Compose file, so that the others keep running.
   */
  private String withHash(String compose, String name, String subfolder) throws IOException {
    String block = service(compose, name).orElse("");
    if (block.isEmpty()) {
      return compose;
    }
    boolean needsHash = block.contains(HASH);
    Set<String> contents = new TreeSet<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(folder.root().resolve(subfolder), READ_AT_START)) {
      for (Path each : files) {
        contents.add(Files.readString(each));
        needsHash |=
            Files.getLastModifiedTime(each).compareTo(Files.getLastModifiedTime(file())) >= 0;
      }
    }
    String line = "%s\"%.18s\"\n".formatted(HASH, Keccak.hashUtf8(contents.toString()).hex());
    String plain = block.replaceAll(HASH + ".*\n", "");
    String hashed =
        plain.contains(ENVIRONMENT)
            ? plain.replace(ENVIRONMENT, ENVIRONMENT + line)
            : plain.replaceFirst("\n", "\n" + ENVIRONMENT + line);
    return needsHash ? compose.replace(block, hashed) : compose;
  }
}
