package network.assay.oracle.node.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.node.inference.engines.Auditors;
import network.assay.oracle.node.inference.engines.SupervisedAuditor;
import network.assay.oracle.verify.Finding;

/** One oracle's only model. A response's output names the finding. */
public final class FakeAuditor implements Auditor, RequestCodec, Auditors, NextTokens.Source {
  public static final Bytes32 MODEL = Keccak.hashUtf8("model");
  public static final long PROMPT_TAG = 77;
  public static final String HONEST = "honest";
  public static final String OTHER_WEIGHTS = "other weights";
  public static final String EIGHT_BITS = "eight bits";

  /** Rejected by an oracle that {@link #isStrict}, and less precise for the others. */
  public static final String SIX_BITS = "six bits";

  public static final String OTHER_TEXT = "other text";
  public static final String INFLATED_COUNTS = "inflated counts";

  /** The requests that were re-run, in order. */
  public final List<Bytes32> reruns = new CopyOnWriteArrayList<>();

  public final Map<Bytes32, SupervisedAuditor> otherModels = new ConcurrentHashMap<>();
  public volatile boolean loaded = true;

  /** Whether every response crashes an engine that passes its test. */
  public volatile boolean crashes;

  /** Whether the engine is gone. */
  public volatile boolean down;

  public volatile boolean sealedOnly;
  public volatile Surcharge surcharge = Surcharge.NONE;

  private volatile SupervisedAuditor supervised =
      new SupervisedAuditor(this, InstantSource.system());

  public volatile boolean closed;

  /** Whether this oracle wrongly rejects every response. */
  public volatile boolean rejectsAll;

  /** Whether it derives another kind of failure than the others do. */
  public volatile boolean findsWrongCounts;

  public volatile OptionalInt contextTokens = OptionalInt.empty();

  /** Re-runs wait until this is open. */
  public volatile CountDownLatch gate = new CountDownLatch(0);

  /** Whether it stands for a reference server. */
  public volatile boolean measuresRatios;

  public volatile Device device = new Device("cuda:0", "");

  public volatile boolean isStrict;

  /** The model that answers questions. */
  public volatile Function<Call, NextTokens> nextTokens =
      _ -> {
        throw RequestRefused.invalid("model", "Only a chat model can answer a question.");
      };

  @Override
  public Device device() {
    return device;
  }

  @Override
  public NextTokens nextTokens(Call call) {
    return nextTokens.apply(call);
  }

  public void reset() {
    isStrict = false;
    contextTokens = OptionalInt.empty();
    measuresRatios = false;
    gate.countDown();
    loaded = true;
    crashes = false;
    down = false;
    supervised = new SupervisedAuditor(this, InstantSource.system());
    rejectsAll = false;
    findsWrongCounts = false;
    reruns.clear();
    otherModels.clear();
  }

  @Override
  public Finding check(Call call, Answer answer) {
    return switch (new String(answer.output(), UTF_8)) {
      case OTHER_TEXT -> Finding.rejected("WRONG_TEXT", "other text", "the transcript's");
      case INFLATED_COUNTS -> Finding.rejected(WRONG_COUNTS, "more tokens", "the transcript's");
      default -> Finding.accepted("exact checks");
    };
  }

  @Override
  public Finding audit(Call call, Answer answer) {
    reruns.add(call.nonce());
    try {
      gate.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Finding.inconclusive("an uninterrupted run");
    }
    if (crashes || down) {
      throw new ModelException("The engine crashed.");
    }
    if (findsWrongCounts) {
      return Finding.rejected(WRONG_COUNTS, "more tokens", "the transcript's");
    }
    return rejectsAll || new String(answer.output(), UTF_8).equals(OTHER_WEIGHTS)
        ? Finding.rejected("DISTANCE", 0.5, 0.1)
        : check(call, answer);
  }

  @Override
  public Assessment assess(Call call, Answer answer) {
    Finding found = audit(call, answer);
    if (!measuresRatios) {
      return Assessment.of(found);
    }
    String output = new String(answer.output(), UTF_8);
    if (isStrict && output.equals(SIX_BITS)) {
      found = Finding.rejected("WRONG_LOGITS", 5.6, 5.5);
    }
    boolean coarse = output.equals(EIGHT_BITS) || output.equals(SIX_BITS);
    boolean lessPrecise = coarse && found.holds() && call.rules().tier() != InferenceTier.REDUCED;
    return new Assessment(
        lessPrecise ? Finding.rejected(Assessment.LESS_PRECISE, 3.0, 1.6) : found,
        Optional.of(new Assessment.Ratio(coarse ? 3 : 1, 20)));
  }

  @Override
  public int rules() {
    return measuresRatios ? InferenceRules.RATIOS : InferenceRules.VERSION;
  }

  @Override
  public OptionalInt auditsInOnePass() {
    return measuresRatios ? OptionalInt.of(32) : OptionalInt.empty();
  }

  @Override
  public OptionalInt contextTokens() {
    return contextTokens;
  }

  @Override
  public long promptTag(Call call) {
    return PROMPT_TAG;
  }

  @Override
  public RequestCodec codec() {
    return this;
  }

  @Override
  public Usage usageMax(byte[] requestBody) {
    throw new AssertionError("An oracle never prices a request.");
  }

  @Override
  public void testEngine() {
    if (down) {
      throw new ModelException("Connection refused");
    }
  }

  @Override
  public Optional<SupervisedAuditor> find(Bytes32 model) {
    return loaded().contains(model)
        ? Optional.of(supervised)
        : Optional.ofNullable(otherModels.get(model));
  }

  @Override
  public Surcharge surcharge(Bytes32 model) {
    return surcharge;
  }

  @Override
  public boolean isSealedOnly(Bytes32 model) {
    return sealedOnly;
  }

  @Override
  public Set<Bytes32> loaded() {
    return loaded ? Set.of(MODEL) : Set.of();
  }

  @Override
  public void close() {
    closed = true;
  }
}
