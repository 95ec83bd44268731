package network.assay.coordinator.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.config.ConfigLoader;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.app.BackupArchive.Manifest;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.coordinator.app.store.TableCopy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes a ZIP archive: the configuration, {@code tables/}, {@code files/} and a manifest. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = "Write the database, keys, configuration and objects to one file.")
final class BackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "FILE", description = "The backup to write, or - for standard output.")
  private Path file = Path.of("");

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "The coordinator's configuration.")
  private Path config = Path.of("");

  @Option(
      names = "--stopped",
      description =
          "Start the built-in database of a stopped coordinator. Its folder then controls a program with your rights.")
  private boolean isStopped;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  private final List<String> omitted = new ArrayList<>();
  private final Set<Path> added = new HashSet<>();
  private String manifest = "";

  private record Result(String file, int files, List<String> omitted) {}

  @Override
  public Integer call() throws IOException, SQLException {
    CoordinatorFolder folder = CoordinatorFolder.read(ConfigLoader.folderOf(config), config);
    if (folder.config().databaseUrl().isEmpty()) {
      requireDatabase(folder.postgres());
    }
    boolean isPiped = file.toString().equals("-");
    if (isPiped) {
      // System.out would hide a write that fails.
      write(folder, new FileOutputStream(FileDescriptor.out));
    } else {
      if (Files.exists(file) && Files.size(file) > 0 && !BackupArchive.isOne(file)) {
        throw new ConfigProblem(file + " exists, and is not an earlier backup. Name another file.");
      }
      AtomicWriter.PRIVATE.writeThrough(
          file.resolveSibling("." + file.getFileName() + ".part"),
          file,
          draft -> write(folder, Files.newOutputStream(draft)));
    }
    var out = isPiped ? spec.commandLine().getErr() : spec.commandLine().getOut();
    if (json) {
      out.println(Json.write(new Result(file.toString(), added.size(), omitted)));
    } else {
      out.printf("Wrote the database and %d files to %s. It contains keys.%n", added.size(), file);
      omitted.forEach(each -> out.println("Not included, so copy it yourself: " + each));
    }
    return 0;
  }

  /** A daily backup on a host must not start a server from files that a container can change. */
  private void requireDatabase(Path builtIn) throws IOException {
    if (!Files.exists(builtIn)) {
      throw new ConfigProblem(
          "There is no readable database in %s. A coordinator creates it at its first start."
              .formatted(builtIn));
    }
    if (!isStopped && !PostgresServer.isOwned(builtIn)) {
      throw new ConfigProblem(
          "The coordinator is not running. Start it, or run this as its user with --stopped.");
    }
  }

  /** The database is first, so that the archive has the objects that its rows name. */
  private void write(CoordinatorFolder folder, OutputStream out) throws IOException, SQLException {
    try (var zip = new ZipOutputStream(new BufferedOutputStream(out, 1 << 16))) {
      zip.setLevel(Deflater.BEST_SPEED);
      zip.putNextEntry(new ZipEntry(CoordinatorFolder.CONFIG));
      Files.copy(config, zip);
      folder.useDatabase(
          folder.postgres(), isStopped, connection -> addTables(folder, connection, zip));
      for (Path path : folder.files()) {
        if (folder.contains(path)) {
          spec.commandLine().getErr().println("Copying " + path);
          addFiles(folder, path.normalize(), zip);
        } else {
          omitted.add(path.toString());
        }
      }
      folder.config().objects().s3Bucket().ifPresent(name -> omitted.add("S3 bucket " + name));
      zip.putNextEntry(new ZipEntry(BackupArchive.MANIFEST));
      zip.write(manifest.getBytes(UTF_8));
    }
  }

  private void addTables(CoordinatorFolder folder, Connection connection, ZipOutputStream zip)
      throws IOException, SQLException {
    TableCopy database = new TableCopy(connection);
    int schema = database.beginBackup();
    spec.commandLine().getErr().println("Copying the database");
    for (String table : database.tables()) {
      zip.putNextEntry(new ZipEntry(BackupArchive.TABLES + table));
      database.copyOut(table, zip);
    }
    manifest = Json.write(new Manifest(schema, folder.root().toString(), database.sequences()));
  }

  private void addFiles(CoordinatorFolder folder, Path path, ZipOutputStream zip)
      throws IOException {
    // The coordinator can write there, and a link could lead to files that it may not read.
    Path data = folder.config().dataFolder().normalize();
    if (path.startsWith(data) && !path.equals(data) && Files.isSymbolicLink(path)) {
      omitted.add("the target of the link " + path);
    } else if (Files.isDirectory(path)) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
        for (Path child : children) {
          addFiles(folder, child, zip);
        }
      }
    } else if (!path.toString().endsWith(".sock") && added.add(path)) {
      try (InputStream in = Files.newInputStream(path)) {
        zip.putNextEntry(new ZipEntry(BackupArchive.FILES + folder.root().relativize(path)));
        in.transferTo(zip);
      } catch (NoSuchFileException deletedMeanwhile) {
        added.remove(path);
      }
    }
  }
}
