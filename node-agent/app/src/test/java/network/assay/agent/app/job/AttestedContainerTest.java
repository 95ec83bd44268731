package network.assay.agent.app.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.agent.evidence.tee.AttestingTee;
import network.assay.agent.evidence.tee.Companion;
import network.assay.agent.evidence.tee.simulator.SimulatedTdx;
import network.assay.agent.evidence.tee.simulator.TdxSimulator;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.GpuPool;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.EvidenceVerifier;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.ContainerBinding;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.JobBinding;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.nvidia.Rim;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.fixture.Structs;
import network.assay.oracle.verify.fixture.nvidia.TestGpu;
import network.assay.oracle.verify.fixture.nvidia.TestRim;
import network.assay.oracle.verify.opening.CaseRule;
import network.assay.oracle.verify.opening.Ruling;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An agent in a simulated TEE, and the oracles' verifier. The provider holds the device key, and
 * controls the journal and everything that leaves the machine.
 */
class AttestedContainerTest {
  private static final byte[] SECRET = "the secret of a simulated device".getBytes(UTF_8);
  private static final String DRIVER = "535.86.09";
  private static final String VBIOS = "96.00.5E.00.01";
  private static final ContainerJob JOB = program(List.of("/bin/work"), Map.of());
  private static final GpuPool CARDS =
      new GpuPool(
          List.of(
              new GpuPool.Card("GPU-a", "nvidia.com/gpu=0"),
              new GpuPool.Card("GPU-b", "nvidia.com/gpu=1")));
  private static final Clock CLOCK =
      new Clock() {
        @Override
        public long monotonicNs() {
          return 0;
        }

        @Override
        public long wallMs() {
          return (FakeNet.START_S + 5) * 1_000;
        }
      };
  private static final HardwareRules RULES = rules(Optional.of(policy(TdxSimulator.MRTD)));

  @TempDir Path folder;
  private final PaperSandbox sandbox = new PaperSandbox(0);

  private static ContainerJob program(List<String> argv, Map<String, String> env) {
    return new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            argv,
            new TreeMap<>(env),
            List.of(new ContainerJob.Output("out", 1, 1 << 20)),
            List.of(),
            new ContainerJob.Limits(1_000, 1L << 26, 64, 1L << 20, 100, 10_000, 1_000))
        .with(ContainerFeature.ATTESTED);
  }

  private static PolicyDocument policy(String mrtd) {
    return PolicyParser.parse(
        """
        {"version":1,"name":"t","families":{"tdx":{"accept":[{"mrtd":"%s"}]},
          "nvidia-gpu":{"revocationRequired":false,"accept":[{"driver":"%s"}]}}}
        """
            .formatted(mrtd, DRIVER)
            .getBytes(UTF_8));
  }

  private static HardwareRules rules(Optional<PolicyDocument> forContainers) {
    TrustAnchors anchors =
        TrustAnchors.builder()
            .trust(Anchor.INTEL_SGX, Cert.parse(new TdxSimulator(SECRET).root()))
            .trust(Anchor.NVIDIA_DEVICE, TestGpu.hopper("any").root().cert())
            .trust(Anchor.NVIDIA_RIM, TestRim.of("any").root().cert())
            .build();
    return new DocumentRules(Verifiers.all(), anchors, policy(TdxSimulator.MRTD), forContainers);
  }

  private static Companion gpus(String... names) {
    return Companion.gpus(nonce ->
        Stream.of(names)
            .map(name -> TestGpu.hopper(name).nonce(nonce.toArray()))
            .map(gpu -> new DeviceReports.Report(gpu.report(), gpu.chain()))
            .toList());
  }

  private static Collateral.Item manifest(String version, int from, int to) {
    return Collateral.Item.of(
        Collateral.Kind.NVIDIA_RIM,
        Rim.BY_VERSION + version.toLowerCase(Locale.ROOT),
        TestRim.of(version, TestGpu.hopper("any"), from, to).xml());
  }

  private static AttestingTee hardware(Companion... companions) {
    SimulatedTdx tdx = SimulatedTdx.start(SECRET, Simulator.SENTENCE, 31_337);
    List<Collateral.Item> manifests = List.of(manifest(DRIVER, 0, 20), manifest(VBIOS, 20, 64));
    return new AttestingTee(
        tdx,
        at -> Stream.concat(tdx.collateral(at).stream(), manifests.stream()).toList(),
        CLOCK,
        List.of(companions));
  }

  private record Enclave(AttestingTee hardware) implements Tee {
    @Override
    public Attestation attest(Bytes32 reportData, long notBeforeS) throws PortException {
      return hardware.attest(reportData, notBeforeS);
    }

    @Override
    public boolean attests() {
      return true;
    }

    @Override
    public String describe() {
      return hardware.describe();
    }

    @Override
    public Optional<Tee> containers() {
      return Optional.of(hardware.forContainers());
    }
  }

  private static FakeNet ordered(ContainerJob job, String text) {
    FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
    net.orderContainer(job, files(text));
    return net;
  }

  private static byte[] files(String text) {
    return FilePackage.input(new TreeMap<>(Map.of("text", text.getBytes(UTF_8))));
  }

  private Path newJournal() {
    return folder.resolve(UUID.randomUUID() + ".db");
  }

  private Agents.Life agent(FakeNet net, Tee tee, Path file, UnaryOperator<Journal> host) {
    Containers here = new Containers(sandbox, ContainerLimits.small()).withCards(CARDS);
    return new Agents.Life(
        net,
        file,
        new WordRuntime(),
        ports ->
            new Ports(
                ports.runtime(),
                ports.acceptance(),
                ports.gpu(),
                tee,
                ports.clock(),
                host.apply(ports.journal()),
                net,
                net,
                net,
                Optional.of(here)));
  }

  /** A job and its bundle. */
  private record Ran(FakeNet net, EvidenceBundle bundle) {
    static Ran awaited(FakeNet net) {
      Agents.await("the reveals", () -> net.revealed.size() == 4);
      return new Ran(net, EvidenceBundle.parse(net.bundles.values().iterator().next()));
    }

    Ran with(WorkCommit commit, byte[] attestation, byte[] container) {
      return new Ran(
          net,
          new EvidenceBundle(
              bundle.spec(),
              bundle.order(),
              bundle.offer(),
              bundle.accept(),
              bundle.acceptSignature(),
              commit,
              commit.sign(net.market, net.deviceKey),
              bundle.input(),
              bundle.ciphertext(),
              bundle.telemetry(),
              bundle.nonces(),
              bundle.attestationFamily(),
              attestation,
              container));
    }

    Ran quoted(byte[] attestation) {
      return with(bundle.workCommit(), attestation, bundle.container());
    }

    /** Keeps the quote, and signs a commitment that differs in this field. */
    Ran committedTo(String field, Bytes32 value) {
      WorkCommit commit = WorkCommit.fromWords(Structs.with(bundle.workCommit(), field, value));
      return with(commit, bundle.attestation(), bundle.container());
    }

    /** With the quote that a TEE makes for this commitment. */
    Ran quotedAgain() throws PortException {
      return quoted(hardware().forContainers().attest(runDigest(), 0).evidence());
    }

    Bytes32 jobBinding() {
      WorkCommit commit = bundle.workCommit();
      Bytes32 nonces = EvidenceBundle.oracleNonce(bundle.nonces());
      return JobBinding.reportData(
          commit.device(), nonces, commit.jobId(), commit.digest(net.market));
    }

    Bytes32 runDigest() {
      return ContainerBinding.run(jobBinding(), net.chainJob().orderHash());
    }

    /** Keeps the host's quote, and puts the reports of these cards beside it. */
    Ran withReportsOf(String... cards) throws PortException {
      EvidencePackage own = EvidencePackage.parse(bundle.attestation());
      List<Evidence> pieces = new ArrayList<>(List.of(own.evidence().getFirst()));
      if (cards.length > 0) {
        pieces.addAll(gpus(cards).beside(runDigest()));
      }
      return quoted(new EvidencePackage(own.madeAt(), pieces, own.collateral()).encode());
    }

    /** Without a reveal, an opening or an Acceptance. */
    Assessment decided(HardwareRules rules) {
      EvidenceCase evidence =
          new EvidenceCase(
              bundle.encode(),
              net.chainJob(),
              net.committee,
              net.domains,
              List.of(),
              List.of(),
              List.of());
      EvidenceVerifier verifier = new EvidenceVerifier(new WordRuntime(), Optional.of(rules));
      return ((Ruling.Decided) CaseRule.decide(evidence, 0, verifier::assess)).assessment();
    }

    Assessment.Judged paid() {
      Assessment found = decided(RULES);
      assertThat(found).as(found.toString()).isInstanceOf(Assessment.Judged.class);
      assertThat(((Assessment.Judged) found).verdict().code()).isEqualTo(VerdictCode.OK);
      return (Assessment.Judged) found;
    }

    String refusal() {
      Assessment found = decided(RULES);
      assertThat(found).isInstanceOf(Assessment.Unusable.class);
      return found.findings().getLast().toString();
    }
  }

  private Ran run(FakeNet net, Companion... companions) {
    try (Agents.Life _ =
        agent(net, new Enclave(hardware(companions)), newJournal(), journal -> journal)) {
      net.assignments.add(net.assignment());
      return Ran.awaited(net);
    }
  }

  @Test
  void theQuoteAlonePays() {
    Ran ran = run(ordered(JOB, "text"));
    Assessment.Judged paid = ran.paid();
    assertThat(paid.verdict().cumulativePaid()).isEqualTo(ran.net().offer().price());
    assertThat(paid.leaf().grade()).isEqualTo(Grade.ATTESTED);
    assertThat(paid.leaf().drawn()).isFalse();
    assertThat(paid.leaf().policy())
        .isEqualTo(RULES.containers().orElseThrow().policy())
        .isNotEqualTo(RULES.policy());
  }

  @Test
  void aMachineThatIsPinnedOnlyForSampledWorkIsNotPaid() {
    Ran ran = run(ordered(JOB, "text"));
    assertThat(((Assessment.Judged) ran.decided(rules(Optional.empty()))).verdict().code())
        .isEqualTo(VerdictCode.INCONCLUSIVE);
    assertThat(ran.decided(rules(Optional.of(policy("00".repeat(48))))))
        .isInstanceOf(Assessment.Unusable.class);
  }

  @Test
  void aQuoteOfAnEarlierJobWithTheSameWorkIsRefused() {
    Ran ran = run(ordered(JOB, "text"));
    FakeNet sameWork = ordered(JOB, "text");
    sameWork.order = Order.fromWords(Structs.with(sameWork.order, "salt", 8L));
    assertThat(ran.quoted(run(sameWork).bundle().attestation()).refusal()).contains("REPORT_DATA");
  }

  /** Another image, another command and another environment. */
  private static List<JobSpec> otherPrograms(JobSpec ordered) {
    return Stream.of(
            JOB.withImage("sha256:" + "cd".repeat(32), ""),
            program(List.of("/bin/true"), Map.of()),
            program(JOB.argv(), Map.of("EPOCHS", "0")))
        .map(job ->
            JobSpec.ofContainer(
                job, ordered.inputRoot(), ordered.inputBytes(), ordered.resultBytesMax()))
        .toList();
  }

  @Test
  void theQuoteBindsImageCommandAndEnvironment() throws PortException {
    Ran ran = run(ordered(JOB, "text"));
    for (JobSpec other : otherPrograms(ran.net().spec)) {
      Ran honest = ran.committedTo("specHash", JobSpec.hash(other.toBytes())).quotedAgain();
      assertThat(honest.refusal()).contains("WRONG_COMMIT_SPEC");
      assertThat(ran.quoted(honest.bundle().attestation()).refusal()).contains("REPORT_DATA");
    }
  }

  @Test
  void anotherProgramInTheJournalNeverRuns() {
    FakeNet net = ordered(JOB, "text");
    Assignment real = net.assignment();
    for (JobSpec other : otherPrograms(net.spec)) {
      Path file = newJournal();
      try (SqliteStore store = SqliteStore.open(file)) {
        new SqliteJournal(store, _ -> {})
            .open(new Assignment(real.jobId(), real.order(), real.offer(), other.toBytes()));
      }
      assertThatThrownBy(
              () -> agent(net, new Enclave(hardware()), file, journal -> journal).close())
          .hasMessageContaining("WRONG_SPEC");
    }
    assertThat(sandbox.ran).isEmpty();
  }

  @Test
  void theQuoteBindsTheInput() throws PortException {
    Ran ran = run(ordered(JOB, "text"));
    Ran honest = ran.committedTo("operandRoot", ContentRoot.of(files("evil"))).quotedAgain();
    assertThat(honest.refusal()).contains("WRONG_COMMIT_OPERANDS");
    assertThat(ran.quoted(honest.bundle().attestation()).refusal()).contains("REPORT_DATA");
  }

  @Test
  void theQuoteBindsTheOutputs() throws PortException {
    Ran ran = run(ordered(JOB, "text"));
    Ran otherFile = committedTo(ran, withOutput(ran, "invented".length()));
    assertThat(otherFile.refusal()).contains("REPORT_DATA");
    assertThat(ran.committedTo("plaintextRoot", Bytes32.ZERO).refusal()).contains("REPORT_DATA");
    // Only the quote stood in the way: a broken TEE is paid for any output.
    Assessment.Judged _ = otherFile.quotedAgain().paid();
  }

  private static ContainerEvidence withOutput(Ran ran, long bytes) {
    ContainerEvidence own = ContainerEvidence.parse(ran.bundle().container());
    return new ContainerEvidence(
        own.image(),
        0,
        own.wallMs(),
        own.counters(),
        0,
        false,
        own.logRoot(),
        List.of(new ContainerEvidence.File("out", bytes, ContentRoot.of(new byte[1]))),
        own.devices());
  }

  private static Ran committedTo(Ran ran, ContainerEvidence evidence) {
    WorkCommit commit =
        WorkCommit.fromWords(
            Structs.with(ran.bundle().workCommit(), "workRoot", evidence.workRoot()));
    return ran.with(commit, ran.bundle().attestation(), evidence.encode());
  }

  /** For sampled work, an agent quotes whatever commitment its journal holds. */
  @Test
  void aQuoteOfTheKindMadeForSampledWorkIsRefused() throws PortException {
    Ran ran = run(ordered(JOB, "text"));
    assertThat(ran.quoted(hardware().attest(ran.jobBinding(), 0).evidence()).refusal())
        .contains("REPORT_DATA");
  }

  @Test
  void aGpuJobIsPaidOnlyWithTheReportsThatTheQuoteCovers() throws PortException {
    Ran ran = run(ordered(JOB.withGpus(2), "text"), gpus("a", "b"));
    Assessment.Judged _ = ran.paid();
    assertThat(ran.withReportsOf().refusal()).contains("GPU_NOT_ATTESTED");
    assertThat(ran.withReportsOf("a").refusal()).contains("GPU_NOT_ATTESTED");
    assertThat(ran.withReportsOf("a", "outside").refusal()).contains("REPORT_DATA");

    byte[] withoutGpus = hardware().forContainers().attest(ran.runDigest(), 0).evidence();
    assertThat(ran.quoted(withoutGpus).withReportsOf("a", "b").refusal()).contains("REPORT_DATA");
    byte[] twice = hardware(gpus("a", "a")).forContainers().attest(ran.runDigest(), 0).evidence();
    assertThat(ran.quoted(twice).refusal()).contains("BORROWED");
  }

  @Test
  void anAgentDeclinesWhatItCannotAttest() throws PortException {
    assertThat(declined(JOB, hardware())).contains("does not attest containers");
    assertThat(declined(JOB.withGpus(1), new Enclave(hardware())))
        .contains("does not attest its GPUs");
  }

  private String declined(ContainerJob job, Tee tee) throws PortException {
    FakeNet net = ordered(job, "text");
    try (Agents.Life life = agent(net, tee, newJournal(), journal -> journal)) {
      return life.loop.book().offerAssignment(net.assignment()).orElseThrow();
    }
  }

  /** The host acts on the journal just before the agent stores this artifact. */
  private static UnaryOperator<Journal> before(Artifact artifact, Consumer<Journal> host) {
    return journal ->
        (Journal)
            Proxy.newProxyInstance(
                Journal.class.getClassLoader(),
                new Class<?>[] {Journal.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("putOnce") && arguments[1] == artifact) {
                    host.accept(journal);
                  }
                  try {
                    return method.invoke(journal, arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                });
  }

  private String failureWithPlanted(ContainerJob job, Artifact artifact, byte[] planted) {
    FakeNet net = ordered(job, "text");
    long jobId = net.assignment().jobId();
    Artifact moment = artifact == Artifact.INPUT ? artifact : Artifact.NONCES;
    UnaryOperator<Journal> host =
        before(
            moment,
            journal -> {
              byte[] _ = journal.putOnce(jobId, artifact, planted);
            });
    try (Agents.Life life = agent(net, new Enclave(hardware(gpus("a", "b"))), newJournal(), host)) {
      net.assignments.add(net.assignment());
      return refundNote(net, life);
    }
  }

  private static String refundNote(FakeNet net, Agents.Life life) {
    long jobId = net.assignment().jobId();
    Agents.await(
        "an end", () -> net.facts(null).state() == JobState.REFUNDED || !net.bundles.isEmpty());
    assertThat(net.bundles).isEmpty();
    Agents.await(
        "the note", () -> life.journal.find(jobId).orElseThrow().note().startsWith("REFUNDED"));
    return life.journal.find(jobId).orElseThrow().note();
  }

  @Test
  void nothingThatTheHostPlantsInTheJournalIsQuoted() {
    byte[] commit = run(ordered(JOB, "text")).bundle().workCommit().words();
    assertThat(failureWithPlanted(JOB, Artifact.WORK_COMMIT, commit)).contains("NOT_RUN_HERE");
    assertThat(failureWithPlanted(JOB, Artifact.CIPHERTEXT, new byte[99])).contains("NOT_RUN_HERE");
    assertThat(failureWithPlanted(JOB, Artifact.INPUT, files("evil"))).contains("WRONG_INPUT");
    byte[] card = "GPU-a example.org/fake=0".getBytes(UTF_8);
    assertThat(failureWithPlanted(JOB.withGpus(1), Artifact.CARDS, card))
        .contains("GPU_NOT_ATTESTED");
  }

  /** An honest provider has such a journal too, after a reboot that emptied its tmpfs. */
  @Test
  void aResultInTheJournalIsTakenFromTheSandboxAgain() {
    byte[] evidence = withOutput(run(ordered(JOB, "text")), 1).encode();
    FakeNet net = ordered(JOB, "text");
    byte[] invented = "invented".getBytes(UTF_8);
    UnaryOperator<Journal> host =
        before(
            Artifact.NONCES,
            journal -> journal.putUnit(net.assignment().jobId(), 0, evidence, invented));
    try (Agents.Life _ = agent(net, new Enclave(hardware()), newJournal(), host)) {
      net.assignments.add(net.assignment());
      Ran ran = Ran.awaited(net);
      Assessment.Judged _ = ran.paid();
      assertThat(ran.bundle().workCommit().plaintextRoot()).isNotEqualTo(ContentRoot.of(invented));
    }
    assertThat(sandbox.ran).hasSize(2);
  }

  /** The host could otherwise run the job on an engine of its own, and then restart once more. */
  @Test
  void afterARestartWithOtherSettingsAnAcceptedJobDoesNotRun() {
    FakeNet net = ordered(JOB, "text");
    Path file = newJournal();
    try (Agents.Life life = agent(net, hardware(), file, journal -> journal)) {
      life.journal.open(net.assignment());
    }
    try (Agents.Life life = agent(net, hardware(), file, journal -> journal)) {
      assertThat(refundNote(net, life)).contains("does not attest containers");
    }
    assertThat(sandbox.ran).isEmpty();
  }
}
