package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.confidential.CheckpointHosting;
import network.assay.agent.app.confidential.FakeDstack;
import network.assay.agent.app.confidential.HostSettings;
import network.assay.agent.evidence.SystemClock;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.compose.GpuNonce;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.job.TeeMachine;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.fixture.nvidia.TestGpu;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DstackTest {
  private static final Bytes32 BINDING = Keccak.hashUtf8("an enclave");
  private static final String APPLICATION = "02" + "ab".repeat(32) + "00".repeat(15);
  private static final String KEY = "7e".repeat(32);

  @TempDir Path folder;
  private FakeDstack vm;
  private HardwareRules rules;

  /** The policy has no minimum of GPUs, so only the quote can require one. */
  @BeforeEach
  void boot() throws IOException {
    vm = new FakeDstack(folder);
    vm.configId = HexFormat.of().parseHex(APPLICATION);
    String policy =
        """
        {"version":1,"name":"VM","families":{"tdx":{"accept":[{"mrconfigid":"%s"}]},
          "nvidia-gpu":{"accept":[{"architecture":"HOPPER"}],"limits":{"board.required":1}},
          "nvidia-switch":{"accept":[{"architecture":"LS10"}]}}}
        """
            .formatted(APPLICATION);
    rules =
        new DocumentRules(
            Verifiers.all(),
            Simulator.anchors(vm.roots().getBytes(UTF_8)),
            PolicyParser.parse(policy.getBytes(UTF_8)));
  }

  @AfterEach
  void stop() throws IOException {
    vm.close();
  }

  private Tee open(boolean gpus, Optional<CheckpointHosting> checkpoints) {
    var choice =
        new AgentTee.Choice(
            "dstack",
            Optional.of(vm.collateral()),
            Optional.empty(),
            Optional.empty(),
            gpus,
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.of(vm.socket()),
            checkpoints);
    return AgentTee.open(choice, 1, new SystemClock(), vm.driver.open());
  }

  private EvidencePackage evidence() throws PortException {
    return EvidencePackage.parse(open(true, Optional.empty()).attest(BINDING, 0).evidence());
  }

  @Test
  void theEvidenceShowsHardwareAndApplication() throws PortException {
    assertThat(rules.appraise(evidence(), BINDING)).isInstanceOf(Finding.Accepted.class);
    assertThat(rules.describe(evidence(), BINDING))
        .contains(
            new TeeMachine("SIMULATED TDX with 1 NVIDIA HOPPER", "mrconfigid " + APPLICATION));
    assertThat(rules.describe(evidence(), Bytes32.ZERO)).isEmpty();
  }

  @Test
  void aRelayCanNeitherDropNorReplaceTheGpusReport() throws PortException {
    EvidencePackage honest = evidence();
    TestGpu other = FakeDstack.gpu(1).nonce(GpuNonce.of(BINDING).toArray());
    Evidence borrowed = new Evidence(Family.NVIDIA_GPU, other.report(), List.of(other.chain()));
    Evidence quote = honest.evidence().getFirst();

    for (List<Evidence> pieces : List.of(List.of(quote), List.of(quote, borrowed))) {
      assertThat(
              rules.appraise(
                  new EvidencePackage(honest.madeAt(), pieces, honest.collateral()), BINDING))
          .isInstanceOfSatisfying(
              Finding.Rejected.class, why -> assertThat(why.reason()).contains("REPORT_DATA"));
    }
  }

  @Test
  void itNeedsGpusWhoseMemoryAndLinksAreProtected() {
    assertThatThrownBy(() -> open(false, Optional.empty())).hasMessageContaining("'gpus': true");
    vm.driver.isInDevToolsMode = true;
    assertThatThrownBy(this::evidence).hasMessageContaining("devtools");
    vm.driver.isInDevToolsMode = false;
    vm.driver.cards = 2;
    assertThatThrownBy(this::evidence)
        .hasMessageContainingAll("not encrypted", "links between GPUs");
    vm.driver.cards = 0;
    assertThatThrownBy(this::evidence).hasMessageContaining("GPUs must support attestation");
  }

  @Test
  void theQuoteCoversAllTwelveDevicesOfABoard() throws IOException, PortException {
    vm.insertBoard();
    EvidencePackage honest = evidence();

    assertThat(rules.appraise(honest, BINDING)).isInstanceOf(Finding.Accepted.class);
    assertThat(rules.describe(honest, BINDING).orElseThrow().hardware())
        .isEqualTo("SIMULATED TDX with 8 NVIDIA HOPPER and 4 switches");
    var withoutASwitch =
        new EvidencePackage(honest.madeAt(), honest.evidence().subList(0, 12), honest.collateral());
    assertThat(rules.appraise(withoutASwitch, BINDING))
        .isInstanceOfSatisfying(
            Finding.Rejected.class, why -> assertThat(why.reason()).contains("REPORT_DATA"));
  }

  @Test
  void theAgentAttestsNeitherAPartOfABoardNorOneInDevToolsMode() throws IOException {
    vm.insertBoard();
    vm.driver.cards = 7;
    assertThatThrownBy(this::evidence).hasMessageContaining("7 GPUs and 4 switches");
    vm.driver.cards = 8;
    vm.driver.isInDevToolsMode = true;
    assertThatThrownBy(this::evidence).hasMessageContaining("devtools");
  }

  @Test
  void aVmWithoutItsGpuOrItsQuotesStillStartsButAttestsNothing() {
    vm.driver.cards = 0;
    vm.answer = "{}";

    Tee tee = open(true, Optional.empty());

    assertThatThrownBy(() -> tee.attest(BINDING, 0)).isInstanceOf(PortException.class);
  }

  @Test
  void weightsOnADiskAreRefused() {
    var onDisk = new CheckpointHosting(Path.of("/proc"), "vllm");

    assertThatThrownBy(() -> open(true, Optional.of(onDisk)))
        .hasMessageContaining("Put that folder on tmpfs");
  }

  @Test
  void aSocketsFailureIsNamed() throws IOException {
    vm.answer = "{\"error\":\"no quoting service\"}";
    assertThatThrownBy(this::evidence).hasMessageContaining("gave no quote: no quoting service");
    vm.answer = "<html>";
    assertThatThrownBy(this::evidence).hasMessageContaining("something other than a quote");
    Files.delete(vm.socket());
    assertThatThrownBy(this::evidence).hasMessageContaining("cannot be reached");
  }

  private HostSettings settings(String more) throws IOException {
    String json =
        "{'key':'%s','network':'http://127.0.0.1:1','model':'m','inputPrice':0.3,'outputPrice':'1.20'%s}"
            .formatted(KEY, more);
    return HostSettings.read(
        Files.writeString(folder.resolve("settings.json"), json.replace('\'', '"')));
  }

  @ParameterizedTest
  @ValueSource(strings = {"vllm", "server", "flags", "tee", "inference", "containers"})
  void theHostCanSetNothingElse(String name) throws IOException {
    assertThat(settings("").inputPrice()).isEqualTo("0.3");
    assertThatThrownBy(() -> settings(",'" + name + "':'x'"))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining(name)
        .hasMessageNotContaining(KEY);
  }

  @Test
  void theHostsConsoleSaysWhyTheAgentDidNotStart() throws IOException {
    Path file = Files.writeString(folder.resolve("settings.json"), "{}");
    PrintWriter unused = new PrintWriter(new StringWriter());
    Path console = folder.resolve("console");

    int code =
        AgentCommand.execute(
            unused,
            unused,
            "agent",
            "confidential",
            file.toString(),
            "--memory=" + folder,
            "--disk=" + folder,
            "--console=" + console);

    assertThat(code).isEqualTo(1);
    assertThat(console).content().contains("assay agent:", "key");
  }
}
