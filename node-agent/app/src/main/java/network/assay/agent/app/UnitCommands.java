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

  private UnitCommands() {}

  /** Empty in a checkout, which has no units. systemd gives the folder to the unit's user. */
  static List<String> of(Path folder, boolean hasContainers) {
    Path home = Path.of(System.getProperty("assay.home", ".")).toAbsolutePath().normalize();
    Path units = home.resolve("share/systemd");
    if (!Files.isDirectory(units)) {
      return List.of();
    }
    List<String> commands = new ArrayList<>();
    if (!Files.exists(PACKAGE)) {
      // The class caches need the jars' times.
      commands.add("sudo cp -aT --no-preserve=ownership " + ShellWords.quote(home) + " " + PACKAGE);
      commands.add("sudo chmod -R u=rwX,go=rX " + PACKAGE);
    }
    if (!hasContainers) {
      commands.add("sudo systemd-sysusers " + ShellWords.quote(units.resolve("sysusers.conf")));
    }
    Path unit =
        units.resolve(hasContainers ? "assay-agent-containers.service" : "assay-agent.service");
    commands.add(
        "sudo install -m 644 "
            + ShellWords.quote(unit)
            + " /etc/systemd/system/assay-agent.service");
    Path source = folder.toAbsolutePath().normalize();
    if (!source.equals(FOLDER)) {
      commands.add("sudo mv -T " + ShellWords.quote(source) + " " + FOLDER);
    }
    commands.add("sudo systemctl enable --now assay-agent");
    return commands;
  }
}
