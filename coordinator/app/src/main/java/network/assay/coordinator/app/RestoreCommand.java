package network.assay.coordinator.app;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.coordinator.app.store.TableCopy;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay coordinator restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = "Restore a backup. It never replaces a database or a file.")
final class RestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "FILE", description = "The backup to read.")
  private Path file = Path.of("");

  @Option(
      names = "--folder",
      required = true,
      description = "A new folder, or a coordinator's, whose coordinator.json is then used.")
  private Path folder = Path.of("");

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  private final List<Path> created = new ArrayList<>();

  @Override
  public Integer call() throws IOException, SQLException {
    Path root = folder.toAbsolutePath().normalize();
    spec.commandLine().getErr().println("Checking " + file);
    try (BackupArchive archive = new BackupArchive(file)) {
      CoordinatorFolder target = target(root, archive);
      if (target.config().databaseUrl().isEmpty() && Files.exists(target.postgres())) {
        throw new ConfigProblem(
            target.postgres() + " exists. Stop the coordinator, and move that folder away.");
      }
      try (FolderOwner _ = new FolderOwner(target, created)) {
        restore(archive, target);
      }
    }
    String text = "Restored. Make sure that the old coordinator is stopped, and start this one.";
    spec.commandLine()
        .getOut()
        .println(json ? Json.write(Map.of("folder", root.toString())) : text);
    return 0;
  }

  /** A backup's own configuration must not lead this command out of the folder. */
  private static CoordinatorFolder target(Path root, BackupArchive archive) throws IOException {
    Path own = root.resolve(CoordinatorFolder.CONFIG);
    if (Files.exists(own)) {
      return CoordinatorFolder.read(root, own);
    }
    requireEmpty(root);
    Path copy = Files.createTempFile("coordinator", ".json");
    try {
      var target = CoordinatorFolder.read(root, Files.writeString(copy, archive.config(root)));
      if (!target.contains(target.config().dataFolder())
          || !target.config().databasePasswordFile().stream().allMatch(target::contains)) {
        throw new ConfigProblem(
            "The backup's dataFolder or databasePasswordFile is outside its folder. Create %s first."
                .formatted(own));
      }
      return target;
    } finally {
      Files.delete(copy);
    }
  }

  private static void requireEmpty(Path root) throws IOException {
    try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
      if (files.anyMatch(each -> !Files.isDirectory(each))) {
        throw new ConfigProblem(
            root
                + " has files, but no coordinator.json. Name a coordinator's folder, or a new one.");
      }
    }
  }

  /** The built-in database grows in the entry that blocks a start, and one rename ends both. */
  private void restore(BackupArchive archive, CoordinatorFolder target)
      throws IOException, SQLException {
    Path staging = target.staging();
    if (Files.exists(staging.resolve("data"))) {
      PostgresServer.stopLeftOver(staging.toRealPath());
    }
    boolean _ = FileSystemUtils.deleteRecursively(staging);
    Files.createDirectories(staging);
    try {
      Path config = target.root().resolve(CoordinatorFolder.CONFIG);
      if (!Files.exists(config)) {
        AtomicWriter.PRIVATE.write(config, archive.config(target.root()));
        created.add(config);
      }
      var passwordFile = target.config().databasePasswordFile().map(Path::normalize);
      archive.extract(target.root(), passwordFile.stream().toList()::contains, created);
      target.useDatabase(
          staging, true, connection -> load(archive, target, new TableCopy(connection)));
    } catch (IOException | SQLException | RuntimeException e) {
      for (Path each : created) {
        Files.delete(each);
      }
      created.clear();
      boolean _ = FileSystemUtils.deleteRecursively(staging);
      throw e;
    }
    if (target.config().databaseUrl().isEmpty()) {
      AtomicWriter.DURABLE.publish(staging, target.postgres());
    } else {
      Files.delete(staging);
    }
  }

  /** The rows are committed last, so that an interrupted restore can be repeated. */
  private void load(BackupArchive archive, CoordinatorFolder target, TableCopy database)
      throws IOException, SQLException {
    database.beginRestore(archive.manifest().schema());
    List<String> foreignKeys = database.dropForeignKeys();
    for (String table : database.tables()) {
      spec.commandLine().getErr().println("Restoring table " + table);
      try (InputStream rows = archive.open(BackupArchive.TABLES + table)) {
        database.copyIn(table, rows);
      }
    }
    spec.commandLine().getErr().println("Restoring files");
    archive.extract(target.root(), target::needs, created);
    database.commitRestore(foreignKeys, archive.manifest().sequences());
  }
}
