package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.testing.TestSigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.SigningKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The votes' key at a signer that speaks as Web3Signer's published interface says. */
class FarKeyTest {
  private static final Secp256k1.PrivateKey KEY =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("far away").toArray());

  @TempDir private Path folder;

  private Path keyFile(TestSigner signer) throws IOException {
    Path file = folder.resolve("oracle.key");
    Files.writeString(
        file,
        Json.write(Map.of("web3signer", signer.url().toString(), "address", KEY.address().hex())));
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void itSignsDigestsAsTheyAre() throws Exception {
    try (TestSigner signer = new TestSigner()) {
      signer.add(KEY);
      EcdsaSigner key = SigningKeys.open(keyFile(signer), Optional.empty());
      Bytes32 digest = Keccak.hashUtf8("a vote");
      assertThat(key.sign(digest)).isEqualTo(KEY.sign(digest));
    }
  }

  @Test
  void aSignerThatHashesThemIsRefusedAtTheStart() throws Exception {
    try (TestSigner signer = new TestSigner()) {
      signer.add(KEY);
      signer.hashAlways();
      Path file = keyFile(signer);
      assertThatThrownBy(() -> SigningKeys.open(file, Optional.empty()))
          .isInstanceOf(ConfigProblem.class)
          .hasMessageContaining("older than 1.2.0 cannot sign votes");
    }
  }
}
