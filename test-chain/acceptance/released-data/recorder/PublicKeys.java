package network.assay.testchain.devnet;

import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyFactory;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.ECNamedCurveTable;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.jce.spec.ECPrivateKeySpec;
import org.bouncycastle.jce.spec.ECPublicKeySpec;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.web3j.crypto.Bip32ECKeyPair;
import org.web3j.crypto.MnemonicUtils;

/** Gives every role keys from Anvil's public mnemonic, before the network can generate its own. */
final class PublicKeys {
  private static final String MNEMONIC = "test ".repeat(11) + "junk";

  private PublicKeys() {}

  static void write(Path folder) throws Exception {
    List<String> files = new ArrayList<>(List.of("coordinator/coordinator-tls.pem"));
    for (String name : List.of("funder", "consumer", "coordinator", "token-buyer")) {
      files.add("keys/" + name + ".key");
    }
    files.addAll(List.of("keys/provider-honest.key", "agent-honest/device.key"));
    for (int i = 0; i < 4; i++) {
      files.addAll(List.of("oracle-" + i + "/oracle.key", "oracle-" + i + "/tls.pem"));
    }
    var master = Bip32ECKeyPair.generateKeyPair(MnemonicUtils.generateSeed(MNEMONIC, ""));
    int hardened = Bip32ECKeyPair.HARDENED_BIT;
    for (String name : files) {
      int[] path = {44 | hardened, 60 | hardened, hardened, 0, 1 + files.indexOf(name)};
      BigInteger secret = Bip32ECKeyPair.deriveKeyPair(master, path).getPrivateKey();
      Path file = folder.resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, name.endsWith(".pem") ? tls(secret) : "0x%064x\n".formatted(secret));
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
  }

  private static String tls(BigInteger secret) throws Exception {
    var provider = new BouncyCastleProvider();
    var curve = ECNamedCurveTable.getParameterSpec("P-256");
    KeyFactory keys = KeyFactory.getInstance("EC", provider);
    var key = keys.generatePrivate(new ECPrivateKeySpec(secret, curve));
    var point = keys.generatePublic(new ECPublicKeySpec(curve.getG().multiply(secret), curve));
    X500Name name = new X500Name("CN=assay-node");
    Date end = new Date(1L << 42);
    StringWriter text = new StringWriter();
    try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
      pem.writeObject(key);
      pem.writeObject(
          new JcaX509v3CertificateBuilder(name, BigInteger.ONE, new Date(0), end, name, point)
              .build(
                  new JcaContentSignerBuilder("SHA256withECDSA").setProvider(provider).build(key)));
    }
    return text.toString();
  }
}
