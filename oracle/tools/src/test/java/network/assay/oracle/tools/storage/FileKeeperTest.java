package network.assay.oracle.tools.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.measure.TestMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class FileKeeperTest {
  private static final KeySigner DEVICE = KeySigner.of(KeyFiles.random());

  private final List<String> notes = new ArrayList<>();
  @TempDir Path folder;

  private SourceFile source(int bytes) throws IOException {
    byte[] content = new byte[bytes];
    new Random(bytes).nextBytes(content);
    SourceFile source = SourceFile.hash(Files.write(folder.resolve("source"), content), notes::add);
    assertThat(source.content()).isEqualTo(FileRef.of(content));
    return source;
  }

  private static void fill(FileCopy copy, SourceFile source) throws IOException {
    long from = copy.firstMissing();
    copy.write(
        from,
        LongStream.range(from, ChunkOpening.chunksOf(source.content()))
            .mapToObj(chunk -> source.open(chunk).orElseThrow())
            .toList());
  }

  private static SponsoredFile sponsored(
      long id, SourceFile source, long budget, Address... providers) {
    return SponsoredFile.of(
            new Sponsorship(
                id,
                Address.ZERO,
                "disk",
                BigInteger.valueOf(budget),
                0,
                1,
                Sponsorship.naming(source.content(), List.of(providers))),
            100)
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16_384, 16_385, 100_000})
  void aDownloadContinuesAfterATornWrite(int bytes) throws IOException {
    SourceFile source = source(bytes);
    FileCopy copy = new FileCopy(folder.resolve("copy"), source.content());
    fill(copy, source);
    byte[] stored = Files.readAllBytes(copy.path());
    Arrays.fill(stored, stored.length - TestMessage.MESSAGE_BYTES_MAX, stored.length, (byte) 0);
    Files.write(copy.path(), stored);
    assertThat(copy.firstMissing()).isEqualTo((bytes - 1) / ContentRoot.CHUNK_BYTES);

    fill(copy, source);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    copy.extract(out, _ -> {});
    assertThat(folder.resolve("source")).hasBinaryContent(out.toByteArray());
  }

  @Test
  void keepsTheBestPaidFileThatFitsUntilItsEnd() throws IOException {
    SourceFile source = source(100_000);
    SponsoredFile fair = sponsored(0, source, 10_000);
    SponsoredFile best = sponsored(1, source, 20_000, DEVICE.address());
    List<SponsoredFile> all =
        List.of(
            fair,
            best,
            sponsored(2, source, 9_999),
            sponsored(3, source, 90_000, KeyFiles.random().address()));
    KeeperOptions.Terms terms =
        CommandLine.populateCommand(new KeeperOptions(), "--space=0.0002GB").terms();
    FileKeeper keeper =
        new FileKeeper(
            folder, new FileKeeper.Holder(DEVICE, DEVICE.address(), "disk"), terms, notes::add);
    assertThat(keeper.wanted(all, 0)).containsExactly(best, fair);

    fill(keeper.copyOf(best), source);
    keeper.review(all, 99);
    assertThat(keeper.held()).containsOnlyKeys(1L);
    assertThat(keeper.hasRoomFor(fair, all)).isFalse();
    assertThat(notes.getLast()).contains("--space");

    keeper.review(all, 100);
    assertThat(keeper.held()).isEmpty();
    assertThat(keeper.copyOf(best).path()).doesNotExist();
  }

  @Test
  void anEmptyFileAndAFolderAreRefused() {
    assertThatThrownBy(() -> source(0)).hasMessageContaining("from 1 byte to 4 GiB");
    assertThatThrownBy(() -> SourceFile.hash(folder, notes::add)).hasMessageContaining("tar");
  }
}
