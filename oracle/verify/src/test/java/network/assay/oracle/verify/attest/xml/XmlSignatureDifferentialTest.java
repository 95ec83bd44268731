package network.assay.oracle.verify.attest.xml;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.StringWriter;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.xml.crypto.dsig.CanonicalizationMethod;
import javax.xml.crypto.dsig.DigestMethod;
import javax.xml.crypto.dsig.SignatureMethod;
import javax.xml.crypto.dsig.SignedInfo;
import javax.xml.crypto.dsig.Transform;
import javax.xml.crypto.dsig.XMLSignature;
import javax.xml.crypto.dsig.XMLSignatureFactory;
import javax.xml.crypto.dsig.dom.DOMSignContext;
import javax.xml.crypto.dsig.dom.DOMValidateContext;
import javax.xml.crypto.dsig.keyinfo.KeyInfoFactory;
import javax.xml.crypto.dsig.spec.C14NMethodParameterSpec;
import javax.xml.crypto.dsig.spec.TransformParameterSpec;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.transform.TransformerFactory;
import javax.xml.transform.dom.DOMSource;
import javax.xml.transform.stream.StreamResult;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.x509.EcKey;
import network.assay.oracle.verify.attest.x509.VerifyKey;
import network.assay.oracle.verify.fixture.ca.CertSpec;
import network.assay.oracle.verify.fixture.ca.TestAuthority;
import network.assay.oracle.verify.fixture.ca.TestKey;
import network.assay.oracle.verify.fixture.fuzz.Mutator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.helpers.DefaultHandler;

/** Our XML signatures against the JDK's. Bouncy Castle has none, so the JDK alone decides. */
class XmlSignatureDifferentialTest {
  private static final long SEED = 0x3275;
  private static final TestAuthority SIGNER =
      TestAuthority.root("rim").issue(CertSpec.leaf("signer"), TestKey.p384("rim signer"));
  private static final String EXCLUSIVE = CanonicalizationMethod.EXCLUSIVE;
  private static final List<String> METHODS =
      List.of(CanonicalizationMethod.INCLUSIVE, CanonicalizationMethod.INCLUSIVE_11, EXCLUSIVE);
  private static final List<String> ATTRIBUTES =
      List.of(
          " a='1'",
          " z=\"&lt;&quot;&#9;\"",
          " b='x\ny\tz'",
          " p:c='é'",
          " q:a=''",
          " xmlns=''",
          " xmlns='urn:d'",
          " xmlns:p='urn:other'",
          " xmlns:u='urn:unused'");
  private static final List<String> CONTENT =
      List.of(
          "text",
          " ",
          "\r\n",
          "&#13;",
          "&amp;&gt;>",
          "😀",
          "&#x41;",
          "<!-- note -->",
          "<![CDATA[<&]]>",
          "<?target data?>");
  private static final List<String> INSERTED =
      List.of(
          "<x/>",
          "<ds:Object/>",
          "<ds:Reference/>",
          "<!-- a -- b -->",
          "<?xml version='1.0'?>",
          "<!DOCTYPE r>",
          "]]>",
          "&#0;",
          "&x;",
          " xml:lang='en'",
          " xmlns:r='relative'",
          " xmlns:p=''",
          " Id='1' Id='2'");

  @Test
  void sample() throws Exception {
    compare(40);
  }

  @Test
  @Tag("deep")
  void deep() throws Exception {
    compare(scaled(1_000, 40));
  }

  private static void compare(int documents) throws Exception {

    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256, seeded());
    KeyPair keys = generator.generateKeyPair();
    Map<String, Long> onlyOurs = new TreeMap<>();
    int unchanged = 0;
    int accepted = 0;
    for (long seed = SEED; seed < SEED + documents; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String signed =
          signed(
              "<r xmlns:p='urn:p' xmlns:q='urn:a'"
                  + pick(ATTRIBUTES.subList(0, 7), random)
                  + ">"
                  + element(random, 2)
                  + "</r>",
              keys,
              random);
      assertThat(refusal(signed.getBytes(UTF_8), keys)).as("seed %d", seed).isEmpty();
      unchanged += weAccept(signed.getBytes(UTF_8), keys) ? 1 : 0;
      for (int i = 0; i < 40; i++) {
        byte[] mutant = mutated(signed, random);
        if (weAccept(mutant, keys)) {
          accepted++;
          long of = seed;
          refusal(mutant, keys).ifPresent(why -> onlyOurs.putIfAbsent(why, of));
        }
      }
    }
    System.out.printf(
        "xml: %d documents from seed %d, %d accepted, and %d of their mutants%n",
        documents, SEED, unchanged, accepted);
    assertThat(onlyOurs).as("what only we accept, with its seed").isEmpty();
    assertThat(unchanged).as("documents that the JDK signed").isGreaterThan(documents / 4);
    assertThat(accepted).isPositive();
  }

  private static SecureRandom seeded() throws GeneralSecurityException {
    SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
    random.setSeed(SEED);
    return random;
  }

  private static String pick(List<String> items, SplittableRandom random) {
    return items.get(random.nextInt(items.size()));
  }

  private static String element(SplittableRandom random, int depth) {
    String name = pick(List.of("e", "p:e", "q:f"), random);
    int first = random.nextInt(5);
    String attributes =
        ATTRIBUTES.get(first) + pick(ATTRIBUTES.subList(first + 1, ATTRIBUTES.size()), random);
    String inside = depth == 0 ? "" : element(random, depth - 1);
    return "<" + name + attributes + ">" + pick(CONTENT, random) + inside + "</" + name + ">";
  }

  private static byte[] mutated(String xml, SplittableRandom random) {
    if (random.nextInt(3) == 0) {
      return new Mutator(random.nextLong()).structural(xml.getBytes(UTF_8));
    }
    String piece = pick(List.of(INSERTED, CONTENT, ATTRIBUTES).get(random.nextInt(3)), random);
    int[] ends = IntStream.range(0, xml.length()).filter(i -> xml.charAt(i) == '>').toArray();
    int at =
        ends[random.nextInt(ends.length)] + (piece.contains("=") && piece.startsWith(" ") ? 0 : 1);
    return (xml.substring(0, at) + piece + xml.substring(at)).getBytes(UTF_8);
  }

  private static String signed(String xml, KeyPair keys, SplittableRandom random) throws Exception {
    XMLSignatureFactory factory = XMLSignatureFactory.getInstance();
    List<Transform> transforms =
        List.of(
            factory.newTransform(Transform.ENVELOPED, (TransformParameterSpec) null),
            factory.newTransform(pick(METHODS, random), (TransformParameterSpec) null));
    SignedInfo info =
        factory.newSignedInfo(
            factory.newCanonicalizationMethod(
                pick(METHODS, random), (C14NMethodParameterSpec) null),
            factory.newSignatureMethod(SignatureMethod.ECDSA_SHA384, null),
            List.of(
                factory.newReference(
                    "",
                    factory.newDigestMethod(DigestMethod.SHA384, null),
                    transforms,
                    null,
                    null)));
    KeyInfoFactory keyInfos = factory.getKeyInfoFactory();
    Object certificate =
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(SIGNER.der()));
    Document document = parsed(xml.getBytes(UTF_8));
    DOMSignContext context = new DOMSignContext(keys.getPrivate(), document.getDocumentElement());
    context.setDefaultNamespacePrefix("ds");
    context.setProperty("jdk.xmldsig.SecureRandom", seeded());
    factory
        .newXMLSignature(
            info, keyInfos.newKeyInfo(List.of(keyInfos.newX509Data(List.of(certificate)))))
        .sign(context);
    StringWriter text = new StringWriter();
    TransformerFactory.newInstance()
        .newTransformer()
        .transform(new DOMSource(document), new StreamResult(text));
    return text.toString();
  }

  private static Document parsed(byte[] xml) throws Exception {
    DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
    factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
    DocumentBuilder builder = factory.newDocumentBuilder();
    builder.setErrorHandler(new DefaultHandler());
    return builder.parse(new ByteArrayInputStream(xml));
  }

  /** Only called for documents that we accept, whose one reference is to the document itself. */
  private static Optional<String> refusal(byte[] xml, KeyPair keys) {
    try {
      DOMValidateContext context =
          new DOMValidateContext(
              keys.getPublic(),
              parsed(xml).getElementsByTagNameNS(XMLSignature.XMLNS, "Signature").item(0));
      return XMLSignatureFactory.getInstance().unmarshalXMLSignature(context).validate(context)
          ? Optional.empty()
          : Optional.of("The signature does not hold.");
    } catch (Exception e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** As for a manifest: digest, signature, and unchanged certificates. */
  private static boolean weAccept(byte[] xml, KeyPair keys) {
    try {
      XmlSignature signature = XmlSignature.of(XmlParser.parse(xml));
      return signature.digestHolds()
          && signature.certificates().stream().allMatch(der -> Arrays.equals(der, SIGNER.der()))
          && VerifyKey.ofSpki(keys.getPublic().getEncoded()) instanceof EcKey key
          && key.verifiesRaw(
              XmlSignature.digest(signature.hash(), signature.signed()), signature.value());
    } catch (AttestException refused) {
      return false;
    }
  }
}
