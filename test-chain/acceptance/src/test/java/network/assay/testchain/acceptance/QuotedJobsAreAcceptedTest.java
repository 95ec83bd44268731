package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import network.assay.agent.execute.Admission;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Capabilities;
import network.assay.agent.execute.DeviceProfile;
import network.assay.agent.execute.Moment;
import network.assay.agent.execute.Policy;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.WorkloadRuntime;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.PaymentTerms;
import network.assay.agent.execute.container.PublicPorts;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.runtime.ModelsRuntime;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.NodeClaims;
import network.assay.coordinator.match.Hardware;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.oracle.replay.ModelRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever gets a quote is accepted by the quoted device. Random jobs go through the coordinator's
 * quoting and the agent's checks; only the chain and the container engine are stand-ins.
 */
@Tag("integration")
class QuotedJobsAreAcceptedTest {
  private static final int JOBS = 4_000;
  private static final int DEVICES = 6;
  private static final int MIB = 1 << 20;
  private static final long NOW_S = 1_000_000;
  private static final Bytes32 CLASS = Keccak.hashUtf8("class");
  private static final Address PROVIDER = key("provider").address();
  private static final Deployment DEPLOYMENT =
      new Deployment(
          31337,
          0,
          at("token"),
          "Test Dollar",
          "1",
          at("devices"),
          at("committee"),
          at("vault"),
          at("stake"),
          at("market"),
          at("settlement"));

  private final long seed = Long.getLong("assay.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final Map<Address, Agent> agents = new HashMap<>();

  private record Agent(Capabilities capabilities, Signed<Offer> offer) {}

  @Test
  void whateverGetsAQuoteIsAcceptedByTheQuotedDevice(@TempDir Path folder) throws Exception {
    try (Database database = Database.embedded(folder);
        ModelsRuntime models =
            ModelsRuntime.load(List.of(ModelRegistry.MINI_LM_FP32, ModelRegistry.GUIDE))) {
      OfferService offers = new OfferService(database, chain(), () -> 1L);
      for (int i = 0; i < DEVICES; i++) {
        publish(offers, i, models);
      }
      var windows = new QuoteService.Windows(600, 30, 600, 600);
      QuoteService quotes = new QuoteService(chain(), offers, windows, key("matcher")::sign);
      Map<String, Integer> outcomes = new TreeMap<>();
      for (int i = 0; i < JOBS; i++) {
        outcomes.merge(tryRandomJob(quotes), 1, Integer::sum);
      }
      assertThat(outcomes)
          .as("seed %d", seed)
          .containsKeys(
              "container", "embeddings", "chat", "NO_OFFER", "INVALID_SPEC", "WRONG_MODEL");
    }
  }

  /** The workload of a job that was quoted and accepted, or the code of the refusal. */
  private String tryRandomJob(QuoteService quotes) {
    JobSpec spec;
    QuoteService.Quoted quoted;
    try {
      spec = random.nextInt(4) == 0 ? builtIn() : container();
      Grade grade = spec.container().isPresent() ? Grade.ACCEPTED : Grade.SAMPLED;
      quoted =
          quotes.quote(
              new QuoteService.Ask(
                  spec.toBytes(),
                  grade,
                  Bytes32.ZERO,
                  HardwareAsk.ANY,
                  0,
                  BigInteger.valueOf(1_000),
                  Optional.empty()),
              "consumer");
    } catch (ProtocolException e) {
      return "unreadable";
    } catch (RefusedException e) {
      return e.reason();
    }
    assertAccepted(spec, quoted);
    return spec.workload();
  }

  private void assertAccepted(JobSpec spec, QuoteService.Quoted quoted) {
    Address device = quoted.offer().offer().device();
    Agent agent = agents.get(device);
    Map<String, String> fields = new HashMap<>(quoted.order().toText());
    fields.put("resultKey", Keccak.hashUtf8("result key").hex());
    Order order = Order.fromWords(Order.TYPE.wordsFromText(fields));
    long jobId = JobIds.of(order.digest(DEPLOYMENT.marketDomain()), 1);
    Admission.Result result =
        Admission.examine(
            new Assignment(jobId, order, agent.offer(), spec.toBytes()),
            DeviceProfile.in(DEPLOYMENT.markets(), DEPLOYMENT.committeeDomain(), device, PROVIDER),
            each -> agent.capabilities().refusal(each).isEmpty());
    if (result instanceof Admission.Admitted admitted) {
      Policy policy = new Policy(2, 20, 60, 1_000, 2_000);
      result = Admission.checkWindows(admitted.ticket(), new Moment(NOW_S, 0), policy);
    }
    assertThat(result)
        .as("seed %d, %s: %s", seed, spec, agent.capabilities().refusal(spec))
        .isInstanceOf(Admission.Admitted.class);
  }

  /** The dearest device has the most of everything, so that some large jobs get a quote. */
  private void publish(OfferService offers, int number, WorkloadRuntime runtime) {
    boolean largest = number == DEVICES - 1;
    Secp256k1.PrivateKey key = key("device " + number);
    Optional<Containers> containers =
        Optional.of(containers(largest)).filter(_ -> largest || random.nextInt(4) > 0);
    Capabilities capabilities = new Capabilities(runtime, containers);
    Offer offer =
        new Offer(
            key.address(),
            CLASS,
            Offer.FIXED,
            BigInteger.TEN.multiply(BigInteger.valueOf(number + 1L)),
            10,
            largest ? 86_400 : oneOf(600, 3_600),
            BigInteger.valueOf(1_000_000),
            100,
            1,
            Grade.SAMPLED.bit() | Grade.ACCEPTED.bit(),
            1,
            NOW_S + 600);
    Signed<Offer> signed = new Signed<>(offer, offer.sign(DEPLOYMENT.marketDomain(), key));
    Hardware hardware =
        Hardware.UNKNOWN.withLimits(Resources.fromKeys(capabilities.limits().toKeys()));
    NodeClaims claims = new NodeClaims(hardware, List.of(), "", List.of());
    var _ = offers.put(offer, signed.signature(), "", Set.copyOf(capabilities.ready()), claims, 1);
    agents.put(key.address(), new Agent(capabilities, signed));
  }

  private Containers containers(boolean largest) {
    boolean egress = largest || random.nextBoolean();
    Sandbox sandbox =
        standIn(
            Sandbox.class,
            Map.of(
                "refusal",
                spec ->
                    Optional.of("no egress")
                        .filter(_ ->
                            !egress
                                && ((ContainerSpec) spec).network()
                                    instanceof NetworkRule.Egress)));
    Function<Integer, Integer> scaled = least -> least * (largest ? 4 : oneOf(1, 2, 4));
    ContainerLimits most =
        new ContainerLimits(
            scaled.apply(1_000),
            scaled.apply(256 * MIB),
            scaled.apply(64),
            scaled.apply(64 * MIB),
            scaled.apply(1_000),
            scaled.apply(1_800_000),
            scaled.apply(MIB));
    List<GpuPool.Card> cards = List.of(new GpuPool.Card("GPU-0", "nvidia.com/gpu=0"));
    return new Containers(sandbox, most)
        .with(new PaymentTerms(largest || random.nextBoolean(), 15))
        .withCards(random.nextBoolean() ? new GpuPool(cards) : GpuPool.none())
        .withPorts(
            Optional.of(new PublicPorts("localhost", 20_000, 20_000))
                .filter(_ -> random.nextBoolean()));
  }

  private JobSpec builtIn() {
    Bytes32 model =
        oneOf(
            ModelRegistry.MINI_LM_FP32.modelHash(),
            ModelRegistry.GUIDE.modelHash(),
            ModelRegistry.E5_SMALL_FP32.modelHash(),
            ContainerJob.CAPABILITY);
    String workload = oneOf(Workload.EMBEDDINGS, Workload.CHAT).text();
    return new JobSpec(
            1,
            workload,
            model,
            mostly("fp32", "fp16", "tf32"),
            Bytes32.ZERO,
            1,
            mostly(2 * MIB, 1, 3 * MIB))
        .withLongPassages(mostly(false, true));
  }

  private JobSpec container() {
    ContainerJob.Limits limits =
        new ContainerJob.Limits(
            near(1_000),
            near(256 * MIB),
            near(64),
            near(64 * MIB),
            near(1_000),
            near(1_800_000),
            near(MIB));
    String output =
        mostly("result", "-x", "a/b", ".hidden", "é", ("d".repeat(70) + "/").repeat(3) + "f");
    ContainerJob job =
        new ContainerJob(
            "sha256:" + "0".repeat(64),
            mostly(
                "docker.io/library/busybox",
                "",
                "busybox",
                "docker.io/A/b",
                "a.io/b:1",
                "a.io:5000/b"),
            List.of("echo", mostly("hello", "", "a\0b", "é\n")),
            new TreeMap<>(Map.of(mostly("EPOCHS", "1A", "A-B", "", "A=B"), mostly("10", "\0", ""))),
            List.of(new ContainerJob.Output(output, 1, MIB)),
            mostly(List.of(), List.of("example.org:443"), List.of("example.org"), List.of("A:1")),
            limits);
    job = job.withGpus(mostly(0, 1, 2)).withServe(mostly(List.of(), List.of(80), List.of(80, 81)));
    if (random.nextInt(4) == 0) {
      List<ContainerFeature> features = List.of(ContainerFeature.values());
      job = job.with(features.get(random.nextInt(features.size())));
    }
    return JobSpec.ofContainer(job.startedIn(mostly("", "/work", "/é")), Bytes32.ZERO, 2, MIB);
  }

  /** Usually the smallest limit of any device; else too small, or at or above a larger limit. */
  private int near(int least) {
    return mostly(least, 1, least + 1, 2 * least, 4 * least, 4 * least + 1);
  }

  @SafeVarargs
  private <T> T mostly(T usual, T... rare) {
    return random.nextInt(6) > 0 ? usual : rare[random.nextInt(rare.length)];
  }

  private <T> T oneOf(T first, T second) {
    return random.nextBoolean() ? first : second;
  }

  @SafeVarargs
  private <T> T oneOf(T first, T second, T... others) {
    int at = random.nextInt(others.length + 2);
    return at < others.length ? others[at] : oneOf(first, second);
  }

  private static Chain chain() {
    return standIn(
        Chain.class,
        Map.of(
            "deployment", _ -> DEPLOYMENT,
            "bounds", _ -> new Chain.Bounds(100, 60, 30, 5, 5_000, 86_400, 5),
            "self", _ -> at("matcher"),
            "nowS", _ -> NOW_S,
            "device", _ -> new Chain.Device(PROVIDER, true, CLASS),
            "volumeOf", _ -> BigInteger.ZERO,
            "activeJobs", _ -> 0,
            "nonceFloor", _ -> 0L));
  }

  /** Answers these methods from their first argument, and runs default methods. */
  private static <T> T standIn(Class<T> type, Map<String, Function<Object, Object>> answers) {
    InvocationHandler handler =
        (proxy, method, args) ->
            answers.containsKey(method.getName())
                ? answers.get(method.getName()).apply(args == null ? "" : args[0])
                : InvocationHandler.invokeDefault(proxy, method, args);
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  private static Address at(String name) {
    return key(name).address();
  }
}
