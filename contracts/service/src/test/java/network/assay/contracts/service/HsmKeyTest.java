package network.assay.contracts.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.sign.DigestTxSigner;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.TxSigner.UnsignedTx;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.TransactionDecoder;
import org.xipki.pkcs11.wrapper.PKCS11Token;

/** Against SoftHSM, with a key whose signatures we can make ourselves. */
@Tag("integration")
class HsmKeyTest {
  private static final Secp256k1.PrivateKey KEY =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("in hardware").toArray());

  private static final List<String> LIBRARIES =
      List.of(
          "/usr/lib/softhsm/libsofthsm2.so",
          "/usr/lib64/softhsm/libsofthsm2.so",
          "/usr/local/lib/softhsm/libsofthsm2.so");

  private static String library = "";

  @TempDir private static Path folder;

  @BeforeAll
  static void fillToken() throws Exception {
    Optional<String> found =
        LIBRARIES.stream().filter(path -> Files.exists(Path.of(path))).findFirst();
    String conf = System.getenv("SOFTHSM2_CONF");
    Assumptions.assumeTrue(
        found.isPresent() && conf != null, "SKIPPED: install the package softhsm2");
    library = found.get();
    Files.writeString(
        Path.of(conf),
        "directories.tokendir = "
            + Files.createDirectory(folder.resolve("tokens"))
            + "\nobjectstore.backend = file\nlog.level = ERROR\n");
    run("--init-token", "--free", "--label", "assay", "--so-pin", "87654321", "--pin", "1234");
    Path pem = folder.resolve("key.pem");
    Files.writeString(pem, pem());
    run(
        "--import",
        pem.toString(),
        "--token",
        "assay",
        "--label",
        "votes",
        "--id",
        "01",
        "--pin",
        "1234");
    openingPrintsNothing();
  }

  /** Else it would stand in the answer of a command; the wrapper speaks at the first opening. */
  private static void openingPrintsNothing() throws IOException {
    PrintStream out = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(open("assay", "votes", "1234").address()).isEqualTo(KEY.address());
    } finally {
      System.setOut(out);
    }
    assertThat(printed.toString(StandardCharsets.UTF_8)).isEmpty();
  }

  private static void run(String... arguments) throws IOException, InterruptedException {
    Process tool =
        new ProcessBuilder(Stream.concat(Stream.of("softhsm2-util"), Stream.of(arguments)).toList())
            .redirectErrorStream(true)
            .start();
    String said = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(tool.waitFor()).as(said).isZero();
  }

  private static String pem() throws IOException {
    PrivateKeyInfo info =
        new PrivateKeyInfo(
            new AlgorithmIdentifier(
                X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp256k1),
            new ECPrivateKey(256, new BigInteger(1, KEY.secretBytes())));
    StringWriter text = new StringWriter();
    try (PemWriter to = new PemWriter(text)) {
      to.writeObject(new PemObject("PRIVATE KEY", info.getEncoded()));
    }
    return text.toString();
  }

  private static EcdsaSigner open(String token, String key, String pin) throws IOException {
    Path file = Files.createTempFile(folder, "oracle", ".key");
    Files.writeString(file, Json.write(new HsmKey.Place(library, token, key)));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    return SigningKeys.open(file, Optional.of(pin));
  }

  @Test
  void itSignsAsTheChainTakesIt() throws Exception {
    EcdsaSigner signer = open("assay", "votes", "1234");
    assertThat(signer.address()).isEqualTo(KEY.address());
    for (int i = 0; i < 50; i++) { // half of what hardware returns has a high s
      Bytes32 digest = Keccak.hashUtf8("message " + i);
      assertThat(Secp256k1.recover(digest, signer.sign(digest))).contains(KEY.address());
    }
  }

  @Test
  void itSignsAgainAfterTheTokenHasEndedItsLogin() throws Exception {
    EcdsaSigner signer = open("assay", "votes", "1234");
    var token = HsmKey.class.getDeclaredField("token");
    token.setAccessible(true);
    ((PKCS11Token) token.get(signer)).logout();

    Bytes32 digest = Keccak.hashUtf8("after a restart");
    assertThat(Secp256k1.recover(digest, signer.sign(digest))).contains(KEY.address());
  }

  @Test
  void itSendsTransactions() throws Exception {
    UnsignedTx tx =
        new UnsignedTx(
            1,
            7,
            21_000,
            BigInteger.ONE,
            BigInteger.TEN,
            Optional.of(KEY.address()),
            BigInteger.TWO,
            "0x01");
    String raw = new DigestTxSigner(open("assay", "votes", "1234")).sign(tx).raw();
    SignedRawTransaction sent = (SignedRawTransaction) TransactionDecoder.decode(raw);
    assertThat(sent.getFrom()).isEqualToIgnoringCase(KEY.address().hex());
    assertThat(sent.getNonce()).isEqualTo(7);
  }

  @Test
  void whatIsNotThereIsNamed() {
    assertThatThrownBy(() -> open("assay", "another", "1234"))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining("labelled another in the token assay, but found none");
    assertThatThrownBy(() -> open("elsewhere", "votes", "1234"))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining("No token is labelled elsewhere");
  }
}
