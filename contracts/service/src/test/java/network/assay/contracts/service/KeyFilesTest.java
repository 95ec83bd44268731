package network.assay.contracts.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Secp256k1;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFilesTest {
  @TempDir Path folder;

  @Test
  void anEncryptedKeyOpensWithItsPasswordOnly() throws IOException {
    Path file = folder.resolve("keys/one.json");
    Secp256k1.PrivateKey key = KeyFiles.generate(file, Optional.of("secret"));
    assertThat(KeyFiles.load(file, Optional.of("secret")).address()).isEqualTo(key.address());
    assertThat(Files.readString(file)).contains("\"version\":3");
    assertThatThrownBy(() -> KeyFiles.load(file, Optional.of("guess")))
        .isInstanceOf(ConfigProblem.class);
    assertThatThrownBy(() -> KeyFiles.load(file, Optional.empty()))
        .hasMessageContaining("is encrypted, but no password was given");
  }

  @Test
  void aPlainKeyIsReadBack() {
    Path file = folder.resolve("plain.key");
    Secp256k1.PrivateKey key = KeyFiles.loadOrGenerate(file, Optional.empty());
    assertThat(KeyFiles.loadOrGenerate(file, Optional.empty()).address()).isEqualTo(key.address());
  }

  @Test
  void keyFilesAreTheOwnersOnly() throws IOException {
    Path file = folder.resolve("plain.key");
    KeyFiles.generate(file, Optional.empty());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertThatThrownBy(() -> KeyFiles.load(file, Optional.empty()))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining("chmod 600")
        .hasMessageContaining("has mode rw-r--r--");
  }

  @Test
  void aKeyIsNeverOverwritten() {
    Path file = folder.resolve("plain.key");
    KeyFiles.generate(file, Optional.empty());
    assertThatThrownBy(() -> KeyFiles.generate(file, Optional.empty()))
        .hasMessageContaining("is not overwritten");
  }

  @Test
  void whatIsNoKeyNeverReachesTheMessage() {
    Path file = folder.resolve("broken.key");
    PrivateFiles.create(file, "0x1234secret");
    assertThatThrownBy(() -> KeyFiles.load(file, Optional.empty()))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining("must contain a version 3 keystore")
        .hasMessageNotContaining("1234secret");
  }

  @Test
  void aPasswordComesFromAFileOrAVariable() {
    Path file = folder.resolve("password");
    PrivateFiles.create(file, "secret\n");
    assertThat(KeyFiles.password(Optional.of(file), Optional.empty(), Map.of())).contains("secret");
    assertThat(KeyFiles.password(Optional.empty(), Optional.of("P"), Map.of("P", "other")))
        .contains("other");
    assertThat(KeyFiles.password(Optional.empty(), Optional.empty(), Map.of())).isEmpty();
    assertThatThrownBy(() -> KeyFiles.password(Optional.empty(), Optional.of("P"), Map.of()))
        .hasMessageContaining("is not set. Set it to the password");
  }

  @Test
  void aKeyFileMayHaveAByteOrderMarkOrBeUtf16(@TempDir Path saved) throws IOException {
    Path file = saved.resolve("wallet.key");
    var key = KeyFiles.generate(file, Optional.empty());
    String text = "\uFEFF" + Files.readString(file);

    Files.writeString(file, text);
    assertThat(KeyFiles.load(file, Optional.empty()).address()).isEqualTo(key.address());

    Files.writeString(file, text, StandardCharsets.UTF_16LE);
    assertThat(KeyFiles.load(file, Optional.empty()).address()).isEqualTo(key.address());
  }

  @Test
  @Tag("deep") // three runs of scrypt
  void aKeyStoreWhosePasswordIncludedAByteOrderMarkStillOpens() {
    Path file = folder.resolve("marked.key");
    var key = KeyFiles.generate(file, Optional.of("\uFEFFsecret"));
    Path saved = folder.resolve("marked.password");
    PrivateFiles.create(saved, "\uFEFFsecret\r\n");
    Optional<String> password = KeyFiles.password(Optional.of(saved), Optional.empty(), Map.of());
    assertThat(password).contains("secret");
    assertThat(KeyFiles.load(file, password).address()).isEqualTo(key.address());
  }

  @Test
  void aKeyGivenInsteadOfAPathIsNotRepeated() {
    assertThatThrownBy(() -> KeyFiles.load(Path.of("0x" + "1b".repeat(32)), Optional.empty()))
        .hasMessage(KeyFiles.KEY_INSTEAD_OF_PATH);
  }

  @Test
  void aProgramThatNeedsTheKeyItselfSaysWhyARemoteOneWillNotDo() {
    Path file = folder.resolve("remote.key");
    PrivateFiles.create(file, "{\"web3signer\": \"http://127.0.0.1:9000\"}");
    assertThatThrownBy(() -> KeyFiles.load(file, Optional.empty()))
        .hasMessageContaining("signs unattended and needs the key itself");
  }
}
