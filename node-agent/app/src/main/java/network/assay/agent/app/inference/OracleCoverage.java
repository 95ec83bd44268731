package network.assay.agent.app.inference;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.wire.AuditedModels;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks which models the committee can audit. Work on any other model would never be paid. */
final class OracleCoverage {
  private static final Logger LOG = LoggerFactory.getLogger(OracleCoverage.class);

  /** An answer outlasts a few failed calls, so one slow call does not withdraw an offer. */
  private static final long VALID_MS = 100_000;

  private static final long RENEW_MS = 30_000;

  private final Context context;
  private final Executor executor;
  private final int spareOracles;
  private final boolean sellDuringOutages;
  private final Map<Address, OracleState> states = new ConcurrentHashMap<>();
  private final Set<Address> asking = ConcurrentHashMap.newKeySet();
  private volatile Optional<Committee> committee = Optional.empty();

  OracleCoverage(Context context, Executor executor, InferenceConfig config) {
    this.spareOracles = config.spareOracles();
    this.sellDuringOutages = config.sellDuringOutages();
    this.context = context;
    this.executor = executor;
  }

  /** Asks in the background: every oracle while a model is short of a quorum, else those due. */
  void refresh(List<Bytes32> models) {
    Committee current = context.market().committee(context.view().epoch());
    committee = Optional.of(current);
    boolean waiting = models.stream().anyMatch(model -> obstacle(model).isPresent());
    for (Address oracle : current.keys()) {
      if (!models.isEmpty()
          && (waiting || listing(oracle, RENEW_MS).isEmpty())
          && asking.add(oracle)) {
        executor.execute(() -> ask(current, oracle));
      }
    }
  }

  private void ask(Committee current, Address oracle) {
    try {
      AuditedModels audited = context.oracles().models(current, oracle);
      states.put(oracle, state(oracle).answered(new OracleListing(audited, context.monotonicMs())));
    } catch (PortException e) {
      states.put(oracle, state(oracle).failed(e));
      LOG.debug("Failed to list an oracle's models: {}", e.getMessage());
    } finally {
      asking.remove(oracle);
    }
  }

  /** Why the model cannot be sold, if too few oracles list it. */
  Optional<String> obstacle(Bytes32 model) {
    Committee current = committee.orElse(null);
    if (current == null) {
      return Optional.of("The oracles have not been asked for their models yet.");
    }
    long loaded = listingsOf(current, model).count();
    long funded =
        listingsOf(current, model).filter(listing -> !listing.audited().getOutOfGas()).count();
    if (loaded < current.quorum()) {
      return Optional.of(
          "Only %d of the %d required oracles have loaded the model. Ask the operators of %s, unless only this machine cannot reach them."
              .formatted(loaded, required(current), lacking(current, model)));
    }
    if (withSpares(model, listing -> listing.rules(model)).isEmpty()) {
      return Optional.of(
          ("Only %d oracles list the model, and inference.spareOracles requires %d. The oracles %s"
                  + " are unreachable, have not loaded it, or their engine is down. Ask their operators, or lower that setting.%s")
              .formatted(
                  loaded,
                  required(current),
                  lacking(current, model),
                  sellDuringOutages
                      ? ""
                      : " To sell while they are down, set inference.sellDuringOutages."));
    }
    return funded < current.quorum()
        ? Optional.of(
            "Only %d of the %d required oracles have gas. Their operators must refill them."
                .formatted(funded, current.quorum()))
        : Optional.empty();
  }

  private List<Address> lacking(Committee current, Bytes32 model) {
    return current.keys().stream()
        .filter(oracle -> listing(oracle, VALID_MS).filter(each -> each.has(model)).isEmpty())
        .toList();
  }

  private int required(Committee current) {
    return Math.min(current.n(), current.quorum() + spareOracles);
  }

  /**
   * The newest rules version that 2f+1 oracles with the model support. Ratios need the spare
   * oracles too, because the others do not re-run such requests.
   */
  int rules(Bytes32 model) {
    Function<OracleListing, Integer> rules = listing -> listing.rules(model);
    return withSpares(model, rules)
        .filter(version -> version >= InferenceRules.RATIOS)
        .map(_ -> InferenceRules.RATIOS)
        .orElseGet(() -> Math.min(agreed(model, rules).orElse(0), InferenceRules.VERSION));
  }

  /** Whether the required oracles know this version. The others certify no window that has it. */
  boolean knows(Bytes32 model, int version) {
    return withSpares(model, OracleListing::newestRules).orElse(0) >= version;
  }

  /** The longest prompt and answer that the required number of oracles can audit. */
  int contextTokens(Bytes32 model) {
    return withSpares(model, listing -> listing.contextTokens(model))
        .or(() -> agreed(model, listing -> listing.contextTokens(model)))
        .orElse(Integer.MAX_VALUE);
  }

  /** Whether 2f+1 oracles of this epoch certify a window that is sampled by its block. */
  boolean samplesByBlock(Bytes32 model, long epoch) {
    return context.params().clears()
        && committee.filter(current -> current.epoch() == epoch).isPresent()
        && agreed(model, listing -> listing.audited().getSamplesByBlock()).orElse(false);
  }

  /** Whether 2f+1 oracles penalise less precise answers by the draw, and so ignore warnings. */
  boolean drawsPenalties(Bytes32 model) {
    ByteString id = ByteString.copyFrom(model.toArray());
    return agreed(model, listing -> listing.audited().getDrawsPenaltiesList().contains(id))
        .orElse(false);
  }

  /** The largest value that 2f+1 oracles with the model reach. */
  private <T extends Comparable<T>> Optional<T> agreed(
      Bytes32 model, Function<OracleListing, T> value) {
    return committee.flatMap(
        current -> reachedBy(current.quorum(), listingsOf(current, model).map(value)));
  }

  /** The largest value that the spare oracles reach too. Empty if there are too few. */
  private Optional<Integer> withSpares(Bytes32 model, Function<OracleListing, Integer> value) {
    return committee.flatMap(current -> {
      Stream<Integer> values =
          current.keys().stream().flatMap(key -> support(state(key), model, value).stream());
      return reachedBy(required(current), values)
          .flatMap(most -> agreed(model, value).map(quorum -> Math.min(most, quorum)));
    });
  }

  /**
   * An oracle that is down is a spare, because it signs a penalty for these sales only after its
   * own re-run. Its known limits stay, so that the offer does not change.
   */
  private Optional<Integer> support(
      OracleState oracle, Bytes32 model, Function<OracleListing, Integer> value) {
    long oldestMs = context.monotonicMs() - VALID_MS;
    Optional<Integer> stated = oracle.since(oldestMs).filter(last -> last.has(model)).map(value);
    if (stated.isPresent() || !sellDuringOutages || !oracle.isDownFor(model, oldestMs)) {
      return stated;
    }
    return Optional.of(
        oracle.beforeOutage().filter(last -> last.has(model)).map(value).orElse(Integer.MAX_VALUE));
  }

  private static <T extends Comparable<T>> Optional<T> reachedBy(int count, Stream<T> values) {
    return values.sorted(Comparator.reverseOrder()).skip(count - 1L).findFirst();
  }

  private Stream<OracleListing> listingsOf(Committee current, Bytes32 model) {
    return current.keys().stream()
        .flatMap(oracle -> listing(oracle, VALID_MS).stream())
        .filter(listing -> listing.has(model));
  }

  private Optional<OracleListing> listing(Address oracle, long ageMaxMs) {
    return state(oracle).since(context.monotonicMs() - ageMaxMs);
  }

  private OracleState state(Address oracle) {
    return states.getOrDefault(oracle, OracleState.UNASKED);
  }
}
