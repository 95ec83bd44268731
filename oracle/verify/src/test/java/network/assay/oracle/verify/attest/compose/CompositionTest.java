package network.assay.oracle.verify.attest.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Expectations;
import network.assay.oracle.verify.attest.Facts;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.FamilyVerifier;
import network.assay.oracle.verify.attest.Policy;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.internal.CoveredDevices;
import network.assay.oracle.verify.attest.nvidia.NvidiaVerifier;
import network.assay.oracle.verify.attest.nvidia.SpdmReport;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.fixture.ca.TestAuthority;
import network.assay.oracle.verify.fixture.nvidia.TestBoard;
import network.assay.oracle.verify.fixture.nvidia.TestGpu;
import network.assay.oracle.verify.fixture.nvidia.TestRim;
import org.junit.jupiter.api.Test;

class CompositionTest {
  private static final Bytes32 BINDING = binding(7);
  private static final PolicyDocument POLICY =
      PolicyParser.parse(
          """
          {"version":1,"name":"host with GPUs","families":{
            "tdx":{"accept":[{"mrtd":"aa"}]},
            "nvidia-gpu":{"accept":[{"driver":"535.86.09","vbios":"96.00.5e.00.01"}]}}}\
          """
              .getBytes(UTF_8));

  private static final String BOARDS =
      """
      {"version":1,"name":"boards","families":{"tdx":{"accept":[{"mrtd":"aa"}]},
        "nvidia-gpu":{"accept":[{"architecture":["HOPPER","BLACKWELL"]}],"limits":{"board.required":%d}},
        "nvidia-switch":{"accept":[{"architecture":"LS10"}]}}}\
      """;

  private PolicyDocument policy = POLICY;
  private final TestGpu gpu = TestGpu.hopper("a").nonce(GpuNonce.of(BINDING).toArray());

  private static Bytes32 binding(int fill) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) fill);
    return Bytes32.of(bytes);
  }

  /** A host whose quote is just its report data: its own verifier is tested elsewhere. */
  private record Host() implements FamilyVerifier {
    @Override
    public Optional<Family> detect(byte[] raw) {
      return Optional.empty();
    }

    @Override
    public boolean verifies(Family family) {
      return family == Family.TDX;
    }

    @Override
    public Appraisal appraise(
        Evidence evidence,
        Collateral collateral,
        TrustAnchors anchors,
        Expectations expectations,
        Policy policy,
        Instant at) {
      Claims claims = new Claims();
      claims.check(
          "report-data",
          Arrays.equals(evidence.raw(), expectations.reportData().orElseThrow()),
          "the quote's",
          "the job's");
      Facts.Builder facts = new Facts.Builder().measurement("mrtd", "aa").debug(false);
      facts.reportData(evidence.raw());
      return Appraisal.of(Family.TDX, claims, Optional.of("UpToDate"), List.of(), facts.build());
    }
  }

  private Finding judge(Bytes32 binding, Evidence... pieces) {
    TrustAnchors anchors =
        TrustAnchors.builder()
            .trust(Anchor.NVIDIA_DEVICE, gpu.root().cert())
            .trust(Anchor.NVIDIA_RIM, TestRim.of("x").root().cert())
            .build();
    Attestation verifiers = new Attestation(List.of(new Host(), new NvidiaVerifier()));
    return new Composition(verifiers, anchors, policy)
        .judge(List.of(pieces), Collateral.none(), binding, TestAuthority.NOW)
        .finding();
  }

  private static Evidence host(Bytes32 binding) {
    return Evidence.of(Family.TDX, binding.toArray());
  }

  private static Evidence device(TestGpu gpu) {
    List<byte[]> beside = new ArrayList<>();
    beside.add(gpu.chain());
    beside.add(TestRim.of("535.86.09", gpu, 0, 20).xml());
    beside.add(TestRim.of("96.00.5E.00.01", gpu, 20, 64).xml());
    beside.addAll(gpu.responses());
    return new Evidence(Family.NVIDIA_GPU, gpu.report(), beside);
  }

  private static String reason(Finding finding) {
    return finding instanceof Finding.Rejected bad ? bad.reason() : finding.toString();
  }

  private static List<TestGpu> some(int count, IntFunction<TestGpu> device) {
    return IntStream.range(0, count).mapToObj(device).toList();
  }

  private static List<TestGpu> hoppers(int board, int count) {
    return some(count, number -> TestBoard.hopper(board, number));
  }

  private static List<TestGpu> switches(int board, int count) {
    return some(count, number -> TestBoard.nvSwitch(board, number));
  }

  private static List<TestGpu> with(List<TestGpu> devices, TestGpu other) {
    return Stream.concat(devices.stream(), Stream.of(other)).toList();
  }

  private Finding judgeBoard(int required, List<TestGpu> gpus, List<TestGpu> switches) {
    policy = PolicyParser.parse(BOARDS.formatted(required).getBytes(UTF_8));
    byte[] nonce = GpuNonce.of(BINDING).toArray();
    List<Evidence> pieces = new ArrayList<>();
    gpus.forEach(each -> pieces.add(device(each.nonce(nonce))));
    for (TestGpu each : switches) {
      List<byte[]> beside = new ArrayList<>(each.responses());
      beside.add(each.chain());
      beside.add(TestRim.of(TestBoard.SWITCH_BIOS, each, 0, 64).xml());
      pieces.add(new Evidence(Family.NVIDIA_SWITCH, each.nonce(nonce).report(), beside));
    }
    pieces.addFirst(Evidence.of(Family.TDX, CoveredDevices.reportData(BINDING, pieces)));
    return judge(BINDING, pieces.toArray(Evidence[]::new));
  }

  private void assertRefused(List<TestGpu> gpus, List<TestGpu> switches, String found) {
    assertThat(judgeBoard(1, gpus, switches))
        .isInstanceOfSatisfying(
            Finding.Rejected.class, why -> assertThat(why.reason() + why.got()).contains(found));
  }

  @Test
  void oneGpuSeveralBlackwellAndAWholeHopperBoardAreAccepted() {
    List<TestGpu> withoutMode = hoppers(1, 8);
    withoutMode.forEach(each -> each.field(36, new byte[0]));

    assertThat(
            List.of(
                judgeBoard(1, List.of(gpu), List.of()),
                judgeBoard(1, some(2, TestBoard::blackwell), List.of()),
                judgeBoard(1, hoppers(1, 8), switches(1, 4)),
                judgeBoard(1, withoutMode, switches(1, 4))))
        .hasOnlyElementsOfType(Finding.Accepted.class);
  }

  @Test
  void anIncompleteHopperBoardIsRefusedOnlyIfThePolicyAsks() {
    assertThat(judgeBoard(0, hoppers(1, 8), List.of())).isInstanceOf(Finding.Accepted.class);

    assertRefused(hoppers(1, 8), List.of(), "8 GPUs and 0 switches");
    assertRefused(hoppers(1, 8), switches(1, 3), "8 GPUs and 3 switches");
    assertRefused(hoppers(1, 7), switches(1, 4), "7 GPUs and 4 switches");
    assertRefused(hoppers(1, 1), List.of(), "1 GPUs and 0 switches");
    assertRefused(List.of(gpu.field(36, new byte[] {2})), List.of(), "1 GPUs and 0 switches");
    assertRefused(List.of(), switches(1, 4), "switches without a GPU");
  }

  @Test
  void aMixedBoardOrARepeatedDeviceIsRefused() {
    assertRefused(with(hoppers(1, 7), TestBoard.hopper(2, 0)), switches(1, 4), "differ");
    assertRefused(with(hoppers(1, 7), TestBoard.blackwell(0)), switches(1, 4), "differ");
    assertRefused(hoppers(2, 8), switches(1, 4), "other switches");
    assertRefused(with(hoppers(1, 7), TestBoard.hopper(1, 0)), switches(1, 4), "BORROWED");
    assertRefused(hoppers(1, 8), with(switches(1, 3), TestBoard.nvSwitch(1, 0)), "BORROWED");
    TestGpu blind = TestBoard.nvSwitch(1, 3).field(26, new byte[64]);
    assertRefused(hoppers(1, 8), with(switches(1, 3), blind), "the same eight GPUs");
  }

  @Test
  void aSecondCertificateDoesNotMakeASecondGpu() {
    TestGpu twin =
        TestGpu.with(TestGpu.leaf("twin", TestGpu.composite(TestGpu.fwid())), "board 1 card 0")
            .field(
                22,
                SpdmReport.parse(TestBoard.hopper(1, 0).report()).opaque().field(22).orElseThrow())
            .field(36, new byte[] {2, 0});

    assertRefused(with(hoppers(1, 7), twin), switches(1, 4), "a chip of their own");
  }

  @Test
  void aQuoteThatDoesNotCoverItsOneGpuMayHideOthers() {
    policy = PolicyParser.parse(BOARDS.formatted(1).getBytes(UTF_8));

    assertThat(reason(judge(BINDING, host(BINDING), device(gpu)))).isEqualTo("COMPOSE_BOARD");
  }

  @Test
  void severalGpusWithUnencryptedLinksAreRefused() {
    byte[] multi = {1, 0};
    assertRefused(some(2, n -> TestGpu.hopper("h" + n)), List.of(), "not encrypted");
    assertRefused(
        some(2, n -> TestGpu.hopper("h" + n).field(36, multi)), List.of(), "not encrypted");
    assertRefused(
        some(2, n -> TestBoard.blackwell(n).field(36, new byte[2])), List.of(), "not encrypted");
    assertRefused(List.of(gpu.field(36, new byte[] {0, 1})), List.of(), "unknown mode");
  }

  @Test
  void aHostWithItsOwnGpusIsAccepted() {
    TestGpu second = TestGpu.hopper("b").nonce(GpuNonce.of(BINDING).toArray());
    assertThat(judge(BINDING, host(BINDING)).holds()).isTrue();
    Finding both = judge(BINDING, host(BINDING), device(gpu), device(second));
    assertThat(both.holds()).as(both.toString()).isTrue();
  }

  @Test
  void evidenceOfAGpuThatWasAskedForAnotherHostOrJobIsRejected() {
    TestGpu borrowed = TestGpu.hopper("a").nonce(GpuNonce.of(binding(8)).toArray());
    assertThat(reason(judge(BINDING, host(BINDING), device(borrowed)))).isEqualTo("DEVICE_0_NONCE");
  }

  @Test
  void aGpuThatWasAskedWithTheBindingItselfIsRejected() {
    TestGpu bare = TestGpu.hopper("a").nonce(BINDING.toArray());
    assertThat(reason(judge(BINDING, host(BINDING), device(bare)))).isEqualTo("DEVICE_0_NONCE");
  }

  @Test
  void oneGpuNamedTwiceIsRejected() {
    assertThat(reason(judge(BINDING, host(BINDING), device(gpu), device(gpu))))
        .isEqualTo("DEVICE_1_BORROWED");
  }

  @Test
  void aHostOfAnotherJobIsRejectedWhateverItsGpusSay() {
    assertThat(reason(judge(BINDING, host(binding(8)), device(gpu)))).isEqualTo("HOST_REPORT_DATA");
  }

  @Test
  void aGpuIsNoHostAndAHostIsNoGpu() {
    assertThat(reason(judge(BINDING, device(gpu)))).isEqualTo("COMPOSE_HOST");
    assertThat(reason(judge(BINDING, host(BINDING), host(BINDING)))).isEqualTo("DEVICE_0");
  }

  /** docs/PROTOCOL.md §5: the same bytes in every implementation. */
  @Test
  void theNonceOfABindingIsAsThePageSays() {
    assertThat(GpuNonce.of(BINDING).hex())
        .isEqualTo("0xb72f65d61afdc0c1cb49c7a8fa62b14139f284d7699628f0afa245cf78d4e055");
  }
}
