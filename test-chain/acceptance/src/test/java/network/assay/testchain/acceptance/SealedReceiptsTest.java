package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.evidence.tee.simulator.SimulatedTdx;
import network.assay.agent.evidence.tee.simulator.TdxSimulator;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.contracts.service.CacheFiles;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.sealed.EnclaveProof;
import network.assay.oracle.inference.sealed.ProofFolder;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.Simulator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a buyer exports from its proxy's folder, and what a third party learns from it offline. */
class SealedReceiptsTest {
  private static final byte[] SECRET = "the secret of a simulated device".getBytes(UTF_8);
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(31_337, key("market").address());
  private static final String WEIGHTS = "ab".repeat(32);
  private static final Manifest MODEL = manifest(WEIGHTS);
  private static final Enclave ENCLAVE = enclave("enclave");

  /** Evidence is judged at the request's time, although it has expired since. */
  private final long requestedAtS = Instant.now().minus(Duration.ofDays(3)).getEpochSecond();

  private final StringWriter said = new StringWriter();
  private final PrintWriter out = new PrintWriter(said, true);

  @TempDir Path folder;
  private InferenceReceipt receipt;
  private Path stored;

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  private static Manifest manifest(String weights) {
    var file = new ModelFile("weights.sha256", weights, 1);
    return new Manifest(
        "a/b",
        ModelKind.SEALED_CHECKPOINT.id(),
        "BF16",
        100,
        new Manifest.Source("a/b", "c".repeat(40), List.of(file)),
        Map.of(Manifest.WEIGHTS, file, Manifest.TOKENIZER, file),
        Map.of(),
        Map.of(),
        Map.of());
  }

  private static Enclave enclave(String signer) {
    return new Enclave(
        key("device").address(), ManifestJson.id(MODEL), key(signer).address(), Bytes32.ZERO);
  }

  private InferenceReceipt signedBy(String enclaveKey) {
    BigInteger ten = BigInteger.TEN;
    var payload = new Payload(Bytes32.ZERO, "{}".getBytes(UTF_8));
    byte[] output = "yes".getBytes(UTF_8);
    Address buyer = key("buyer").address();
    var session =
        new InferenceSession(
            buyer, buyer, ENCLAVE.device(), ENCLAVE.model(), 1_000_000, 2_000_000, ten, 1, 9, 0);
    var request =
        new InferenceRequest(
            session.digest(DOMAIN), payload.hash(), ten, InferenceRequest.SEALED, requestedAtS);
    var response =
        new InferenceResponse(
            request.digest(DOMAIN),
            request.session(),
            payload.commit(output),
            Bytes32.ZERO,
            4,
            3,
            ten,
            BigInteger.ZERO);
    var countersignature =
        new InferenceReceipt.Countersignature(
            enclave(enclaveKey),
            response.sign(DOMAIN, key(enclaveKey)),
            Optional.of(new TeeSummary("A made-up GPU", "anything", "larger weights")));
    return InferenceReceipt.delivered(
            DOMAIN,
            session,
            new SignedMessage<>(request, request.sign(DOMAIN, key("buyer"))),
            new SignedMessage<>(response, response.sign(DOMAIN, key("device"))),
            Optional.of(countersignature))
        .withContent(new InferenceReceipt.Content(payload, output));
  }

  private static EnclaveProof proof(Enclave enclave, long madeAtS, Manifest model) {
    SimulatedTdx tdx = SimulatedTdx.start(SECRET, Simulator.SENTENCE, 31_337);
    var evidence =
        new EvidencePackage(
            madeAtS,
            List.of(tdx.report(Arrays.copyOf(enclave.digest(DOMAIN).toArray(), 64))),
            tdx.collateral(Instant.ofEpochSecond(madeAtS)));
    return new EnclaveProof(evidence.encode(), ManifestJson.write(model));
  }

  @BeforeEach
  void buy() throws IOException {
    receipt = signedBy("enclave");
    Path receipts = Files.createDirectories(folder.resolve("proxy/receipts"));
    stored = Files.write(receipts.resolve(receipt.id().hex() + ".json"), receipt.toJson());
    for (long madeAtS : List.of(requestedAtS - 90_000, requestedAtS - 60, requestedAtS + 90_000)) {
      new ProofFolder(receipts)
          .add(ENCLAVE.digest(DOMAIN), madeAtS, proof(ENCLAVE, madeAtS, MODEL));
    }
  }

  private int export(String named, String... more) {
    said.getBuffer().setLength(0);
    List<String> words = new ArrayList<>(List.of("proxy", "export", named));
    words.addAll(List.of("--data=" + folder.resolve("proxy"), "--out=" + exported()));
    words.addAll(List.of(more));
    return ConsumerCommand.execute(out, out, words.toArray(String[]::new));
  }

  private Path exported() {
    return folder.resolve("exported.json");
  }

  private int verify(Path file, String mrtd) throws IOException {
    String policy =
        "{'version':1,'name':'t','families':{'tdx':{'accept':[{'mrtd':'%s'}]}}}".formatted(mrtd);
    said.getBuffer().setLength(0);
    return OracleToolsCommand.execute(
        out,
        out,
        "verify",
        file.toString(),
        "--show-text",
        "--attestation-policy=" + write("policy.json", policy.replace('\'', '"')),
        "--attestation-simulator-root=" + write("root.pem", new TdxSimulator(SECRET).rootPem()),
        "--attestation-simulator=" + Simulator.SENTENCE);
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private void assertRejected(InferenceReceipt shown, EnclaveProof proof, String check)
      throws IOException {
    Path file = write("shown.json", proof.addTo(shown.toTree()).toString());
    assertThat(verify(file, TdxSimulator.MRTD)).as("%s", said).isOne();
    assertThat(said.toString())
        .contains("TEE NOT CHECKED", "REJECTED: " + check)
        .doesNotContain("signed output");
  }

  @Test
  void oneFileProvesHardwareApplicationAndWeights() throws IOException {
    assertThat(export("chatcmpl-" + receipt.id().hex())).as("%s", said).isZero();
    CacheFiles.deleteTree(folder.resolve("proxy"));

    assertThat(verify(exported(), TdxSimulator.MRTD)).as("%s", said).isZero();
    assertThat(said.toString())
        .contains("TEE CHECKED", "SIMULATED TDX", TdxSimulator.MRTD, WEIGHTS)
        .contains("model        " + ENCLAVE.model(), "its date were not checked")
        .contains("may admit any application")
        .contains("signed request  {}", "signed output   yes")
        .doesNotContain("made-up", "MODEL NOT CHECKED");
    assertThat(InferenceReceipt.parse(Files.readAllBytes(exported())).content()).isPresent();
  }

  @Test
  void theBuyerNeedsNoExportAndCanKeepItsTextPrivate() throws IOException {
    assertThat(verify(stored, TdxSimulator.MRTD)).as("%s", said).isZero();

    assertThat(export(stored.toString(), "--no-text")).isZero();
    assertThat(exported()).content().doesNotContain("payload", "\"output\"");
    assertThat(verify(exported(), TdxSimulator.MRTD)).isZero();
  }

  @Test
  void anExportReplacesNoFileAndNamesWhatIsMissing() throws IOException {
    write("exported.json", "mine");
    assertThat(export(receipt.id().hex())).isNotZero();
    assertThat(exported()).hasContent("mine");

    assertThat(export(Bytes32.ZERO.hex())).isNotZero();
    assertThat(said.toString()).contains("NO_SUCH_FILE", "--data");
    assertThat(export(Files.copy(stored, folder.resolve("moved.json")).toString())).isNotZero();
    assertThat(said.toString()).contains("NO_STORED_EVIDENCE");
  }

  @Test
  void anotherEnclavesEvidenceIsRejected() throws IOException {
    assertRejected(receipt, proof(enclave("other"), requestedAtS, MODEL), "evidence");
  }

  @Test
  void anOrdinaryKeyCannotBorrowEvidence() throws IOException {
    assertRejected(signedBy("ordinary"), proof(ENCLAVE, requestedAtS, MODEL), "evidence");
  }

  @Test
  void aChangedManifestIsRejected() throws IOException {
    assertRejected(receipt, proof(ENCLAVE, requestedAtS, manifest("cd".repeat(32))), "manifest");
  }

  @Test
  void evidenceFromAnotherDayIsRejected() throws IOException {
    assertRejected(receipt, proof(ENCLAVE, requestedAtS - 90_000, MODEL), "evidence");
  }

  @Test
  void goodEvidenceDoesNotCoverAnotherAnswer() throws IOException {
    var edited = new InferenceReceipt.Content(receipt.content().orElseThrow().payload(), SECRET);
    assertRejected(receipt.withContent(edited), proof(ENCLAVE, requestedAtS, MODEL), "signatures");
  }

  @Test
  void anotherPolicyRejectsIt() throws IOException {
    assertThat(verify(stored, "77".repeat(48))).isOne();
    assertThat(said.toString()).contains("REJECTED: evidence");
  }

  @Test
  void aPolicyWithoutEvidenceOrEvidenceWithoutAPolicyIsUndecided() throws IOException {
    assertThat(verify(Files.copy(stored, folder.resolve("moved.json")), TdxSimulator.MRTD))
        .isEqualTo(2);
    assertThat(said.toString()).contains("assay proxy export", "unsigned, and was NOT CHECKED");

    assertThat(export(receipt.id().hex())).isZero();
    assertThat(OracleToolsCommand.execute(out, out, "verify", exported().toString())).isEqualTo(2);
    assertThat(said.toString()).contains("Check it with --attestation-policy");
  }
}
