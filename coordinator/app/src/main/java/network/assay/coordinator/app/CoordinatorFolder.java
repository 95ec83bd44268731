package network.assay.coordinator.app;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.config.ConfigLoader;
import network.assay.coordinator.app.postgres.PostgresServer;

/** A coordinator's configuration, with its relative paths resolved against its folder. */
record CoordinatorFolder(Path root, CoordinatorConfig config) {
  static final String CONFIG = "coordinator.json";

  /** While the data folder has this entry, the coordinator does not start. */
  static final String RESTORING = "restoring";

  /** The data folder also holds caches, unfinished uploads, and perhaps earlier backups. */
  private static final String DATA = "{*.key,*.pem,*.json,objects,services,clusters}";

  interface DatabaseWork {
    void run(Connection connection) throws IOException, SQLException;
  }

  static CoordinatorFolder read(Path root, Path file) {
    return new CoordinatorFolder(
        root, ConfigLoader.load(file, System.getenv(), CoordinatorConfig.class, root));
  }

  Path postgres() {
    return config.dataFolder().resolve("postgres").normalize();
  }

  Path staging() {
    return config.dataFolder().resolve(RESTORING).normalize();
  }

  boolean contains(Path path) {
    return path.normalize().startsWith(root);
  }

  /** Connects to {@code databaseUrl}, or else to the built-in server of this folder. */
  void useDatabase(Path builtIn, boolean mayStart, DatabaseWork work)
      throws IOException, SQLException {
    boolean starts = mayStart && config.databaseUrl().isEmpty() && !PostgresServer.isOwned(builtIn);
    try (PostgresServer _ = starts ? PostgresServer.start(builtIn) : null;
        Connection connection =
            config.databaseUrl().isEmpty() ? PostgresServer.connect(builtIn) : connectToUrl()) {
      work.run(connection);
    }
  }

  private Connection connectToUrl() throws SQLException {
    var password = KeyFiles.password(config.databasePasswordFile(), Optional.empty(), Map.of());
    return DriverManager.getConnection(
        config.databaseUrl().orElseThrow(), config.databaseUser(), password.orElse(""));
  }

  /** The files and folders that the coordinator needs besides its configuration and database. */
  Set<Path> files() throws IOException {
    Set<Path> paths = configuredFiles();
    try (DirectoryStream<Path> data = Files.newDirectoryStream(config.dataFolder(), DATA)) {
      data.forEach(paths::add);
    }
    return paths;
  }

  /** Whether a backup of this folder could have this file. */
  boolean needs(Path file) {
    Path data = config.dataFolder().normalize();
    // A file among the server's own could make it run a program.
    if (file.startsWith(staging()) || file.startsWith(postgres())) {
      return false;
    }
    PathMatcher isData = data.getFileSystem().getPathMatcher("glob:" + DATA);
    return (file.startsWith(data) && isData.matches(data.relativize(file).getName(0)))
        || configuredFiles().stream().map(Path::normalize).anyMatch(file::startsWith);
  }

  private Set<Path> configuredFiles() {
    Set<Path> paths = new TreeSet<>(Set.of(config.deploymentFile()));
    Stream.of(
            config.keyFile(),
            config.keyPasswordFile(),
            config.databasePasswordFile(),
            config.network().map(root::resolve).filter(Files::exists),
            config.objects().folder(),
            config.objects().s3SecretFile(),
            config.services().flatMap(services -> services.storageFolder()),
            config.services().flatMap(services -> services.acmeRootFile()),
            config.services().flatMap(services -> services.certificateFile()),
            config.services().flatMap(services -> services.certificateKeyFile()),
            config.services().flatMap(services -> services.blockFile()))
        .flatMap(Optional::stream)
        .forEach(paths::add);
    return paths;
  }
}
