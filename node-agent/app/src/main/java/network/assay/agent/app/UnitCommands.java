package network.assay.agent.app;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.support.ShellWords;

/** The commands that install an agent's folder as a systemd service. */
final class UnitCommands {
  private static final Path PACKAGE = Path.of("/opt/assay");
  static final Path FOLDER = Path.of("/var/lib/assay-agent");

  /** By name, because users keep their keys in the unpacked package too. */
  private static final String PACKAGE_ENTRIES =
      "assay bin contracts docs lib libexec node-agent postgres runtime share CHANGELOG.md LICENSE README.md VERSION";

  private UnitCommands() {}

  /** Empty in a checkout, which has no units. systemd gives the folder to the unit's user. */
  static List<String> of(Path folder, boolean hasContainers) {
    Path home = Path.of(System.getProperty("assay.home", ".")).toAbsolutePath().normalize();
    if (!Files.isDirectory(home.resolve("share/systemd"))) {
      return List.of();
    }
    List<String> commands = new ArrayList<>();
    if (!Files.exists(PACKAGE)) {
      // The class caches need the jars' times.
      commands.add("sudo mkdir " + PACKAGE);
      commands.add(
          "(cd %s && sudo cp -a --no-preserve=ownership %s %s)"
              .formatted(ShellWords.quote(home), PACKAGE_ENTRIES, PACKAGE));
      commands.add("sudo chmod -R u=rwX,go=rX " + PACKAGE);
    } else if (!home.equals(PACKAGE)) {
      commands.add(
          "cmp %s %s/VERSION".formatted(ShellWords.quote(home.resolve("VERSION")), PACKAGE));
    }
    // It fails if the machine has an agent, whose unit must then stay.
    Path source = folder.toAbsolutePath().normalize();
    if (!source.equals(FOLDER)) {
      commands.add("sudo mv -T " + ShellWords.quote(source) + " " + FOLDER);
    }
    if (!hasContainers) {
      commands.add("sudo systemd-sysusers " + PACKAGE + "/share/systemd/sysusers.conf");
    }
    commands.add(
        "sudo install -m 644 %s/share/systemd/assay-agent%s.service /etc/systemd/system/assay-agent.service"
            .formatted(PACKAGE, hasContainers ? "-containers" : ""));
    commands.add("sudo systemctl enable --now assay-agent");
    return commands;
  }
}
