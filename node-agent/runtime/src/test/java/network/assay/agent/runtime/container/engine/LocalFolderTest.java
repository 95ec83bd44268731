package network.assay.agent.runtime.container.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import network.assay.agent.runtime.container.engine.LocalFolder.Outcome;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.support.UploadedFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalFolderTest {
  @TempDir Path root;
  private Path given;
  private Path saved;
  private LocalFolder folder;
  private final List<String> obstacles = new ArrayList<>();

  @BeforeEach
  void seed() throws IOException {
    given = Files.createDirectories(root.resolve("in"));
    saved = Files.createDirectories(root.resolve("volume/folder.src"));
    folder = copiedTo(saved);
    write(given, "train.sh", "first");
    write(given, "lib/état = 1.db", "empty");
    folder.seed();
  }

  private LocalFolder copiedTo(Path inVolume) throws IOException {
    int owner = (int) Files.getAttribute(root, "unix:uid");
    return new LocalFolder(given, new SavedFolder(inVolume, owner, 1 << 20));
  }

  private static void write(Path side, String path, String text) throws IOException {
    Files.createDirectories(side.resolve(path).getParent());
    Files.writeString(side.resolve(path), text);
  }

  @Test
  void editsArriveAndWhatTheMachineWroteStays() throws IOException {
    write(saved, "lib/état = 1.db", "rows");
    write(saved, "model.bin", "weights");
    Files.setPosixFilePermissions(
        saved.resolve("train.sh"), PosixFilePermissions.fromString("rwx------"));
    write(given, "train.sh", "other");
    write(given, "new/deep/tool.py", "tool");

    assertThat(folder.update(false, obstacles::add)).isEqualTo(Outcome.COPIED);

    assertThat(saved.resolve("train.sh")).hasContent("other");
    assertThat(Files.getPosixFilePermissions(saved.resolve("train.sh"))).hasSize(3);
    assertThat(saved.resolve("new/deep/tool.py")).hasContent("tool");
    assertThat(saved.resolve("lib/état = 1.db")).hasContent("rows");
    assertThat(saved.resolve("model.bin")).hasContent("weights");
  }

  /** Starts a machine of a service, as {@link RunMounts} does. */
  private void start(String revision, String fallback) throws IOException {
    assertThat(start(revision, fallback, false)).isEqualTo(Outcome.COPIED);
  }

  private Outcome start(String revision, String fallback, boolean overwrites) throws IOException {
    folder = copiedTo(saved);
    UpdateJournal journal =
        UpdateJournal.of(
            folder,
            Map.of(
                ServiceTerms.REVISION_VARIABLE,
                revision,
                ServiceTerms.FALLBACK_VARIABLE,
                fallback));
    journal.undoFailedUpdates();
    Outcome outcome = folder.update(overwrites && journal.allowOverwriting(), obstacles::add);
    journal.recordChanges();
    return outcome;
  }

  @Test
  void aRollbackRemovesWhatFailedUpdatesAddedUnlessTheProgramChangedIt() throws IOException {
    write(given, "conf/bad.conf", "broken");
    write(given, "queue.db", "empty");
    start("second", "first");
    write(saved, "queue.db", "rows");
    write(given, "conf/bad.conf", "still broken");
    start("third", "first");
    Files.delete(given.resolve("conf/bad.conf"));
    Files.delete(given.resolve("queue.db"));

    start("first", "first");

    assertThat(saved.resolve("conf")).doesNotExist();
    assertThat(saved.resolve("queue.db")).hasContent("rows");
    assertThat(saved.resolve("train.sh")).hasContent("first");

    write(given, "conf/bad.conf", "still broken");
    start("fourth", "first");
    assertThat(saved.resolve("conf/bad.conf")).hasContent("still broken");
  }

  @Test
  void aRollbackRevertsTheOtherEditsIfTheProgramChangedOne() throws IOException {
    write(given, "train.sh", "broken");
    write(given, "lib/état = 1.db", "new schema");
    start("second", "first");
    write(saved, "lib/état = 1.db", "rows");
    write(given, "train.sh", "first");
    write(given, "lib/état = 1.db", "empty");

    start("first", "first");

    assertThat(saved.resolve("train.sh")).hasContent("first");
    assertThat(saved.resolve("lib/état = 1.db")).hasContent("rows");
  }

  @Test
  void aRollbackKeepsTheMachinesDataAlthoughTheUpdateHadACopyOfIt() throws IOException {
    write(saved, "lib/état = 1.db", "rows");
    write(given, "lib/état = 1.db", "rows");
    start("second", "first");
    write(given, "lib/état = 1.db", "empty");

    start("first", "first");
    start("first", "first");

    assertThat(saved.resolve("lib/état = 1.db")).hasContent("rows");
  }

  @Test
  void aRollbackBringsBackWhatAnUpdateOverwrote() throws IOException {
    write(saved, "lib/état = 1.db", "rows");
    write(given, "lib/état = 1.db", "mine");
    write(given, "train.sh", "never copied");
    write(given, "extra", "never copied");
    assertThat(start("second", "first", false)).isEqualTo(Outcome.CONFLICT);
    assertThat(start("third", "second", true)).isEqualTo(Outcome.COPIED);
    write(saved, "lib/état = 1.db", "mine, opened");
    assertThat(start("third", "second", true)).isEqualTo(Outcome.COPIED);

    assertThat(start("second", "second", true)).isEqualTo(Outcome.CONFLICT);

    assertThat(saved.resolve("lib/état = 1.db")).hasContent("rows");
    assertThat(saved.resolve("train.sh")).hasContent("first");
    assertThat(saved.resolve("extra")).doesNotExist();
    assertThat(folder.saved().overwritten().folder()).doesNotExist();
  }

  @Test
  void theCopiesOfOverwrittenFilesGoAfterTheUpdateHasSucceeded() throws IOException {
    write(saved, "train.sh", "the machine's");
    write(given, "train.sh", "mine");
    assertThat(start("second", "first", true)).isEqualTo(Outcome.COPIED);
    assertThat(folder.saved().overwritten().folder()).isNotEmptyDirectory();

    start("second", "second");

    assertThat(saved.resolve("train.sh")).hasContent("mine");
    assertThat(folder.saved().overwritten().folder()).doesNotExist();
  }

  @Test
  void aRollbackKeepsWhatAHealthyRevisionAddedAlthoughItsOwnerDeletedTheLocalFile()
      throws IOException {
    write(given, "model.bin", "weights");
    start("second", "first");
    Files.delete(given.resolve("model.bin"));
    start("third", "second");
    start("fourth", "third");

    start("third", "third");

    assertThat(saved.resolve("model.bin")).hasContent("weights");
  }

  @Test
  void aForgedListOfAddedFilesDeletesNothingOutsideTheFolder() throws IOException {
    write(root, "host/key", "secret");
    Files.createSymbolicLink(saved.resolve("link"), root.resolve("host"));
    UploadedFile key = UploadedFile.of(root.resolve("host/key"));
    Map<String, UploadedFile> uploads = new HashMap<>();
    Properties journal = new Properties();
    journal.putAll(Map.of(".fallback", "first", "link/empty", "CREATED_FOLDER"));
    Files.createDirectory(root.resolve("host/empty"));
    for (String path : List.of("../../host/key", root + "/host/key", "link/key", "a\0b")) {
      uploads.put(path, key);
      journal.setProperty(path, "CREATED");
    }
    UploadedFile.write(folder.saved().sibling(".uploads."), uploads);
    try (var out = Files.newOutputStream(folder.saved().sibling(".updates."))) {
      journal.store(out, null);
    }

    start("first", "first");

    assertThat(folder.saved().sibling(".updates.")).as("the journal was read").doesNotExist();
    assertThat(root.resolve("host/empty")).exists();
    assertThat(root.resolve("host/key")).hasContent("secret");
  }

  @Test
  void nothingIsDeletedAndWhatTheMachineDeletedStaysAway() throws IOException {
    Files.delete(given.resolve("train.sh"));
    Files.delete(saved.resolve("lib/état = 1.db"));

    assertThat(folder.update(false, obstacles::add)).isEqualTo(Outcome.COPIED);

    assertThat(saved.resolve("train.sh")).hasContent("first");
    assertThat(saved.resolve("lib")).isEmptyDirectory();
  }

  @Test
  void oneConflictKeepsTheWholeFolderUntilItIsOverwrittenOnce() throws IOException {
    write(saved, "lib/état = 1.db", "rows");
    write(given, "lib/état = 1.db", "mine");
    write(given, "train.sh", "other");

    assertThat(folder.update(false, obstacles::add)).isEqualTo(Outcome.CONFLICT);
    assertThat(obstacles).containsExactly("lib/état = 1.db");
    assertThat(saved.resolve("train.sh")).hasContent("first");
    assertThat(folder.update(true, obstacles::add)).isEqualTo(Outcome.COPIED);
    assertThat(saved.resolve("lib/état = 1.db")).hasContent("mine");

    // A service's next machine repeats the same order.
    write(saved, "lib/état = 1.db", "more rows");
    assertThat(folder.update(true, obstacles::add)).isEqualTo(Outcome.COPIED);
    assertThat(saved.resolve("lib/état = 1.db")).hasContent("more rows");
  }

  @Test
  void aReleasedVolumeGetsARecordOnlyOnceBothSidesAgree() throws IOException {
    Path record = saved.resolveSibling(".uploads.folder.src");
    Files.delete(record);
    write(given, "added", "new");
    assertThat(folder.update(false, obstacles::add)).isEqualTo(Outcome.NO_RECORD);
    assertThat(record).doesNotExist();

    Files.delete(given.resolve("added"));
    assertThat(folder.update(false, obstacles::add)).isEqualTo(Outcome.COPIED);
    assertThat(record).exists();
  }

  @Test
  void anEmptyFolderNeedsNoRecord() throws IOException {
    Path empty = Files.createDirectory(saved.resolveSibling("folder.data"));

    assertThat(copiedTo(empty).update(false, obstacles::add)).isEqualTo(Outcome.COPIED);
    assertThat(empty.resolve("train.sh")).hasContent("first");
  }

  @Test
  void noLinkOfASnapshotLeadsToTheHostsFiles() throws IOException {
    write(root, "host/file", "secret");
    Files.createSymbolicLink(saved.resolve("out"), root.resolve("host"));
    write(given, "out/file", "attack");
    assertThat(folder.update(true, obstacles::add)).isEqualTo(Outcome.BLOCKED);

    Files.move(given.resolve("out/file"), given.resolve("link"));
    Files.createSymbolicLink(saved.resolve("link"), root.resolve("host/file"));
    assertThat(folder.update(true, obstacles::add)).isEqualTo(Outcome.BLOCKED);

    Files.delete(given.resolve("link"));
    Files.delete(saved.resolveSibling(".uploads.folder.src"));
    Files.createSymbolicLink(
        saved.resolveSibling(".uploads.folder.src"), root.resolve("host/file"));
    assertThat(folder.update(true, obstacles::add)).isEqualTo(Outcome.COPIED);
    assertThat(root.resolve("host/file")).hasContent("secret");
  }

  @Test
  void aRecordOfMoreThanTheDiskHoldsIsNotBelieved() throws IOException {
    Files.writeString(
        saved.resolveSibling(".uploads.folder.src"), "train.sh=999999999999 " + "00".repeat(32));
    write(given, "train.sh", "other");

    assertThat(folder.update(false, obstacles::add)).isEqualTo(Outcome.NO_RECORD);
  }
}
