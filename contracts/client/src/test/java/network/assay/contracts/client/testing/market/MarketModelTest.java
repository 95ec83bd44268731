package network.assay.contracts.client.testing.market;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.deploy.Bytecode;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.fixtures.TestScale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The model and the real contract get the same random calls, and must agree after each. */
@Tag("integration")
class MarketModelTest {
  private static final long SEED = Long.getLong("assay.seed", 1);
  private static final long BOND = 10_000;
  private static final int CALLS = 400;
  private static final int CALLS_MAX = 5_000;
  private static final int CALLS_PER_FULL_READ = 100;

  /** Later calls need a session and a window to name, and held windows often prevent leaving. */
  private static final List<CallKind> OPENING =
      List.of(CallKind.JOIN, CallKind.LEAVE, CallKind.JOIN, CallKind.OPEN, CallKind.COMMIT);

  private static AnvilProcess anvil;
  private static Deployment deployment;

  enum Release {
    CURRENT,
    FIRST
  }

  @BeforeAll
  static void deploy(@TempDir Path folder) throws Exception {
    anvil = AnvilProcess.start("--auto-impersonate");
    List<Address> keys = new Cast(new Random(0)).newOracles(4);
    SenderConfig usual = SenderConfig.standard();
    var quick =
        new SenderConfig(
            usual.priorityFeePerGas(),
            usual.maxFeePerGasCap(),
            20,
            1,
            5,
            Duration.ofSeconds(5),
            Duration.ofMillis(20),
            16);
    try (SqliteStore store = SqliteStore.open(folder.resolve("sender.db"));
        var sender =
            new TransactionSender(
                anvil.rpc(),
                KeySigner.of(AnvilProcess.FUNDED_KEY),
                store,
                quick,
                AssayErrors.reasons())) {
      sender.start();
      var plan =
          new DeploymentPlan(
              Optional.empty(),
              sender.address(),
              Address.ZERO,
              Address.ZERO,
              keys,
              RealMarket.pins(keys),
              7 * 86_400,
              MarketParams.development());
      deployment = new Deployer(anvil.rpc(), sender).deploy(plan);
    }
  }

  @AfterAll
  static void stop() {
    anvil.close();
  }

  @ParameterizedTest
  @EnumSource(Release.class)
  void agreesWithTheContract(Release release) throws IOException {
    new Run(release, SEED).run();
  }

  @Tag("deep")
  @ParameterizedTest
  @EnumSource(Release.class)
  void agreesWithTheContractForManySeeds(Release release) throws IOException {
    for (int i = 1; i <= TestScale.scaled(30, 1); i++) {
      new Run(release, SEED + i).run();
    }
  }

  /** One seed on a new market. */
  private static final class Run {
    private final String name;
    private final Cast cast;
    private final RealMarket real;
    private final RandomCalls calls;
    private final Comparison comparison;
    private final List<CallKind> weighted = new ArrayList<>();
    private final Set<CallKind> neverSucceeded = EnumSet.allOf(CallKind.class);
    private final Set<CallKind> neverRefused = EnumSet.allOf(CallKind.class);

    Run(Release release, long seed) throws IOException {
      name = "-Dassay.seed=" + seed + " on the market " + release;
      cast = new Cast(new Random(Objects.hash(seed, release.name())));
      boolean clears = release == Release.CURRENT;
      var fees =
          Optional.of(new InferenceParams.Fees(500, 200, BigInteger.valueOf(37)))
              .filter(_ -> clears);
      var params =
          new InferenceParams(BigInteger.valueOf(BOND), 60, 40, 30, 50, 1_000, 20, 300, 2, fees);
      List<Address> oracles = cast.newOracles(4);
      real = new RealMarket(anvil, deployment, initCode(release), params, oracles);
      assertThat(real.calls.params()).isEqualTo(params);
      var model =
          new MarketModel(
              real.calls.domain(), params, new Committees(oracles, RealMarket.OVERLAP_S));
      real.fund(cast.consumer.address());
      register(model, cast.sellers.getFirst(), 1_000 * BOND);
      register(model, cast.sellers.getLast(), 5 * BOND / 2);
      calls = new RandomCalls(cast, real, model);
      comparison = new Comparison(cast, real, model);
      for (CallKind kind : CallKind.values()) {
        boolean exists = clears || !CallKind.NEEDS_CLEARING.contains(kind);
        weighted.addAll(Collections.nCopies(exists ? kind.weight : 1, kind));
      }
      neverSucceeded.removeAll(clears ? Set.of() : CallKind.NEEDS_CLEARING);
      neverRefused.removeAll(CallKind.NEVER_REFUSED);
    }

    private static String initCode(Release release) throws IOException {
      return switch (release) {
        case CURRENT -> Bytecode.of(InferenceCalls.CONTRACT);
        case FIRST -> Files.readString(Path.of("../vectors/inference-market-0.2.0.txt")).strip();
      };
    }

    private void register(MarketModel model, Cast.Seller seller, long stake) {
      real.register(seller.device(), seller.provider(), stake);
      model.register(seller.device().address(), seller.provider(), stake);
    }

    /** Goes on beyond the usual length until each kind has both succeeded and been refused. */
    void run() {
      for (int i = 0; i < CALLS || (i < CALLS_MAX && !missing().isEmpty()); i++) {
        boolean catchesUp = i >= CALLS && cast.random.nextBoolean();
        CallKind kind =
            i < OPENING.size() ? OPENING.get(i) : cast.anyOf(catchesUp ? wanted() : weighted);
        try {
          call(kind);
          if (i % CALLS_PER_FULL_READ == 0) {
            comparison.inFull();
          }
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError("Call " + i + ", " + kind + ", with " + name + ": " + e, e);
        }
      }
      assertThatCode(comparison::inFull).as(name).doesNotThrowAnyException();
      assertThat(neverSucceeded).as("calls that never succeeded with %s", name).isEmpty();
      assertThat(neverRefused).as("calls that were never refused with %s", name).isEmpty();
    }

    private List<CallKind> missing() {
      return Stream.concat(neverSucceeded.stream(), neverRefused.stream()).toList();
    }

    /** A retired committee's windows block every clearance, until the governor resolves them. */
    private List<CallKind> wanted() {
      List<CallKind> kinds = new ArrayList<>(missing());
      if (neverSucceeded.contains(CallKind.CLEAR)) {
        kinds.add(CallKind.RESOLVE);
      }
      return kinds;
    }

    private void call(CallKind kind) {
      Optional<String> refusal = sendToBoth(calls.next(kind));
      (refusal.isPresent() ? neverRefused : neverSucceeded).remove(kind);
      comparison.afterCall();
    }

    private Optional<String> sendToBoth(RandomCalls.Step step) {
      long nowS = real.nextS();
      Optional<String> refusal = real.send(step.sender(), step.onChain());
      assertThat(Revert.of(() -> step.onModel().accept(nowS)))
          .as("the model's refusal")
          .isEqualTo(refusal);
      return refusal;
    }
  }
}
