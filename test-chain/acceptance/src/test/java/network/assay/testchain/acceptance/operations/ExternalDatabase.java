package network.assay.testchain.acceptance.operations;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.testchain.acceptance.RoleSettings;

/** A PostgreSQL server that belongs to no coordinator. */
public record ExternalDatabase(PostgresServer server, Path passwordFile) implements AutoCloseable {
  public static ExternalDatabase start(Path folder) {
    return new ExternalDatabase(PostgresServer.start(folder), folder.resolve("password"));
  }

  String url(String database) {
    return "jdbc:postgresql://127.0.0.1:" + port() + "/" + database;
  }

  public void configure(Path coordinatorConfig, String database) {
    RoleSettings.set(
        coordinatorConfig,
        Map.of("databaseUrl", url(database), "databasePasswordFile", passwordFile.toString()));
  }

  private int port() {
    return URI.create(server.jdbcUrl().substring("jdbc:".length())).getPort();
  }

  @Override
  public void close() {
    server.close();
  }
}
