package network.assay.coordinator.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.TableCopy;
import network.assay.coordinator.app.store.Transaction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(600)
class BackupRestoreTest {
  private static final String ROWS =
      """
      INSERT INTO served(chain_id, market, matcher) VALUES (1, '\\x01', '\\x02');
      INSERT INTO leases VALUES (E'tab\\tand\\nline', 'holder', 7, now());
      DO $$ BEGIN PERFORM setval('volume_order', 41); END $$
      """;
  private static final String OBJECT = "data/objects/ab/abcd";

  @TempDir private static Path shared;
  private static Path original;
  private static Path backup;
  private static Output made;

  @TempDir private Path folder;

  private record Output(int exit, String out, String err) {}

  /** The built-in server is running, and its owner keeps its lock. */
  @BeforeAll
  static void backUpWhileItRuns() throws IOException {
    original = shared.resolve("original");
    backup = shared.resolve("backup");
    configure(
        original,
        Map.of(
            "dataFolder", original.resolve("data").toString(),
            "keyPasswordFile", "/elsewhere/password",
            "objects", Map.of("s3Bucket", "volumes")));
    for (String file : new String[] {"book.json", "data/coordinator.key", OBJECT, "data/old.zip"}) {
      AtomicWriter.PRIVATE.write(original.resolve(file), "content of " + file);
    }
    Files.createSymbolicLink(
        original.resolve("data/planted.key"),
        Files.writeString(shared.resolve("secret"), "secret"));
    try (Database running = Database.embedded(original.resolve("data/postgres"))) {
      running.run(tx -> tx.sql(ROWS).update());
      made = backUp(original, backup);
      assertThat(running.answers()).isTrue();
    }
  }

  private static void configure(Path home, Map<String, Object> settings) throws IOException {
    Map<String, Object> config = new HashMap<>();
    config.put("rpcUrls", new String[] {"http://127.0.0.1:1"});
    config.put("deploymentFile", "book.json");
    config.put("dataFolder", "data");
    config.putAll(settings);
    AtomicWriter.PRIVATE.write(home.resolve("coordinator.json"), Json.write(config));
  }

  private static void configureOwnServer(Path home, String url) throws IOException {
    String password = TestDatabase.passwordFile().toString();
    configure(home, Map.of("databaseUrl", url, "databasePasswordFile", password));
  }

  private static Output run(Object... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit =
        CoordinatorCommand.commandLine()
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(Stream.of(words).map(Object::toString).toArray(String[]::new));
    return new Output(exit, out.toString(), err.toString());
  }

  private static Output backUp(Path home, Path file) {
    Output output = run("coordinator", "backup", file, "--config", home + "/coordinator.json");
    assertThat(output.exit()).as(output.err()).isZero();
    return output;
  }

  private static void restore(Path file, Path home) {
    Output output = run("coordinator", "restore", file, "--folder", home);
    assertThat(output.exit()).as(output.err()).isZero();
  }

  private static String refusal(Path file, Path home) {
    Output output = run("coordinator", "restore", file, "--folder", home);
    assertThat(output.exit()).isEqualTo(1);
    return output.err();
  }

  private static void assertRows(Database database) {
    assertThat(database.jdbc().sql("SELECT name FROM leases").query(String.class).list())
        .containsExactly("tab\tand\nline");
    assertThat(database.jdbc().sql("SELECT nextval('volume_order')").query(Long.class).single())
        .isEqualTo(42);
  }

  private static int foreignKeys(Database database) {
    String count = "SELECT count(*) FROM pg_constraint WHERE contype = 'f'";
    return database.jdbc().sql(count).query(Integer.class).single();
  }

  @Test
  void aBackupIsPrivateAndNamesWhatItLeavesOut() throws IOException {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
        .isEqualTo("rw-------");
    assertThat(made.out()).contains("/elsewhere/password", "S3 bucket volumes", "planted.key");
    assertThat(entries(backup)).doesNotContainValue("secret");
  }

  @Test
  void aStoppedCoordinatorsDatabaseIsStartedOnlyOnRequest() throws IOException {
    Path again = folder.resolve("again");
    Object[] words = {"coordinator", "backup", again, "--config", original + "/coordinator.json"};
    assertThat(run(words).err()).contains("is not running", "--stopped");
    assertThat(again).doesNotExist();
    Files.copy(backup, again);

    assertThat(run(Stream.concat(Stream.of(words), Stream.of("--stopped")).toArray()).exit())
        .isZero();
    assertThat(original.resolve("data/postgres/data/postmaster.pid")).doesNotExist();
    assertThat(entries(again).get("tables/leases")).isEqualTo(entries(backup).get("tables/leases"));
  }

  @Test
  void aBackupReplacesNoOtherFile() throws IOException {
    Path key = Files.writeString(folder.resolve("team.key"), "the only copy");
    String config = "--config=" + original.resolve("coordinator.json");

    assertThat(run("coordinator", "backup", key, config, "--stopped").err())
        .contains("is not an earlier backup");
    assertThat(key).hasContent("the only copy");
    assertThat(refusal(folder.resolve("missing"), folder)).contains("no readable file");
  }

  @Test
  void aBackupAddsNoFileThatTheCoordinatorDoesNotNeed() throws IOException {
    Path hostile = changed("files/compose.override.yaml", "services: {}");
    Path home = folder.resolve("home");
    assertThat(refusal(hostile, folder)).contains("has files, but no coordinator.json");

    configureOwnServer(home, TestDatabase.blank());
    restore(hostile, home);
    assertThat(home.resolve(OBJECT)).exists();
    assertThat(home.resolve("compose.override.yaml")).doesNotExist();
  }

  @Test
  void aRestoreFillsANewFolderAndNeverReplacesItsDatabase() throws IOException {
    Path home = folder.resolve("moved");
    restore(backup, home);

    assertThat(home.resolve(OBJECT)).hasContent("content of " + OBJECT);
    assertThat(home.resolve("book.json")).exists();
    assertThat(home.resolve("data/old.zip")).doesNotExist();
    assertThat(CoordinatorConfig.read(home.resolve("coordinator.json"), Map.of()).dataFolder())
        .isEqualTo(home.resolve("data"));
    try (Database database = Database.embedded(home.resolve("data/postgres"))) {
      assertThat(refusal(backup, home)).contains("exists. Stop the coordinator");
      assertRows(database);
      assertThat(foreignKeys(database)).isPositive().isEqualTo(foreignKeys(TestDatabase.empty()));
    }
  }

  /** As root, the folder belongs to the image's user. Other users keep their own. */
  @Test
  void aFolderKeepsItsOwnerAndFiles() throws IOException {
    Path home = folder.resolve("unpacked");
    configure(home, Map.of());
    AtomicWriter.PRIVATE.write(home.resolve("data/coordinator.key"), "kept");
    Object own = Files.getAttribute(home, "unix:uid");
    Object owner = own.equals(0) ? 10_001 : own;
    for (String name : new String[] {"", "data", "coordinator.json"}) {
      Files.setAttribute(home.resolve(name), "unix:uid", owner);
      Files.setAttribute(home.resolve(name), "unix:mode", 0700);
    }

    restore(backup, home);

    assertThat(home.resolve("data/coordinator.key")).hasContent("kept");
    assertThat(home.resolve("data/postgres/data/postmaster.pid")).doesNotExist();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home)))
        .isEqualTo("rwx------");
    try (Stream<Path> files = Files.walk(home)) {
      assertThat(files)
          .allSatisfy(file -> assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(owner));
    }
  }

  @Test
  void aRestoreMovesToAnOwnServerButNotIntoADatabaseInUse() throws IOException {
    String url = TestDatabase.blank();
    configureOwnServer(folder, url);
    restore(backup, folder);

    assertThat(refusal(backup, folder)).contains("is in use");
    assertThat(folder.resolve("data/restoring")).doesNotExist();
    assertThat(folder.resolve("data/postgres")).doesNotExist();
    try (Database database = TestDatabase.open(url)) {
      assertRows(database);
    }
  }

  @Test
  void theSchemaOfAnOlderReleaseIsRestoredAndThenMigrated() throws Exception {
    String older = TestDatabase.blank();
    try (Connection connection = TestDatabase.connect(older)) {
      new TableCopy(connection).beginRestore(40);
      Transaction.on(connection).sql(ROWS).update();
      connection.commit();
    }
    configureOwnServer(folder.resolve("old"), older);
    Files.createDirectory(folder.resolve("old/data"));
    backUp(folder.resolve("old"), folder.resolve("backup"));
    assertThat(entries(folder.resolve("backup"))).doesNotContainKey("tables/gas_charges");

    String url = TestDatabase.blank();
    configureOwnServer(folder.resolve("new"), url);
    restore(folder.resolve("backup"), folder.resolve("new"));

    try (Database database = TestDatabase.open(url)) {
      assertRows(database);
      assertThat(database.jdbc().sql("SELECT * FROM gas_charges").query().listOfRows()).isEmpty();
    }
  }

  @Test
  void aNewerOrInconsistentBackupLeavesNothingAndTheRightOneStillRestores() throws IOException {
    Path home = folder.resolve("home");
    configureOwnServer(home, TestDatabase.blank());
    String newer = "{\"schema\":9999,\"folder\":\"/x\",\"sequences\":{}}";

    assertThat(refusal(changed("backup.json", newer), home)).contains("A newer release");
    assertThat(refusal(changed("tables/served", "no row\n"), home)).contains("served");
    try (Stream<Path> files = Files.walk(home)) {
      assertThat(files.filter(Files::isRegularFile)).containsOnly(home.resolve("coordinator.json"));
    }
    restore(backup, home);
  }

  @Test
  void aDamagedOrEscapingBackupIsRefusedBeforeAnythingIsWritten() throws IOException {
    Path home = folder.resolve("home");
    byte[] whole = Files.readAllBytes(backup);
    Path cut = Files.write(folder.resolve("cut"), Arrays.copyOf(whole, whole.length - 30));
    whole[60] ^= 1;
    Path flipped = Files.write(folder.resolve("flipped"), whole);
    String outside =
        "{\"rpcUrls\":[\"http://127.0.0.1:1\"],\"deploymentFile\":\"b\",\"dataFolder\":\"../x\"}";

    assertThat(refusal(cut, home)).contains("is not a complete");
    assertThat(refusal(flipped, home)).contains("is not a complete");
    assertThat(refusal(changed("files/../x", ""), home)).contains("forbidden path");
    assertThat(refusal(changed("files/" + folder + "/x", ""), home)).contains("forbidden path");
    assertThat(refusal(changed("coordinator.json", outside), home)).contains("outside its folder");
    assertThat(home).doesNotExist();
    assertThat(folder.resolve("x")).doesNotExist();
  }

  @Test
  void aKilledRestoreBlocksTheStartUntilItIsRepeated() throws IOException {
    configureOwnServer(folder, TestDatabase.blank());
    Path marker = Files.createDirectories(folder.resolve("data/restoring"));
    var config = CoordinatorFolder.read(folder, folder.resolve("coordinator.json")).config();

    assertThatThrownBy(() -> CoordinatorNode.start(config))
        .hasMessageContaining("A restore has not finished");
    restore(backup, folder);
    assertThat(marker).doesNotExist();
  }

  private static Map<String, String> entries(Path file) throws IOException {
    Map<String, String> entries = new HashMap<>();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        entries.put(entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    return entries;
  }

  private Path changed(String name, String content) throws IOException {
    Map<String, String> entries = entries(backup);
    entries.put(name, content);
    Path file = folder.resolve("changed");
    try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (var entry : entries.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue().getBytes(UTF_8));
      }
    }
    return file;
  }
}
