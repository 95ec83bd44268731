package network.assay.agent.app.inference;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import network.assay.agent.app.link.Wire;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.AuditState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The responses of one window that one oracle has passed by their ratio. Thread-safe. */
final class SignedPasses {
  private static final Logger LOG = LoggerFactory.getLogger(SignedPasses.class);

  /** The most that an oracle accepts in one query. */
  private static final int QUERIED_MAX = 1_024;

  private final Context context;
  private final Committee committee;
  private final Address oracle;
  private final Set<Bytes32> decided = ConcurrentHashMap.newKeySet();
  private final Set<Bytes32> passed = ConcurrentHashMap.newKeySet();
  private long dueMs = Long.MIN_VALUE;

  SignedPasses(Context context, Committee committee, Address oracle) {
    this.context = context;
    this.committee = committee;
    this.oracle = oracle;
  }

  boolean contains(Bytes32 request) {
    return passed.contains(request);
  }

  /** Asks for the results that are missing, unless that was done recently. Does not wait. */
  synchronized void refresh(List<InferenceResponse> sampled, Executor executor) {
    Map<Bytes32, InferenceResponse> open =
        sampled.stream()
            .filter(response -> !decided.contains(response.request()))
            .limit(QUERIED_MAX)
            .collect(Collectors.toMap(InferenceResponse::request, response -> response));
    if (!open.isEmpty() && context.monotonicMs() >= dueMs) {
      dueMs = context.monotonicMs() + WindowClaim.pollInterval(context.params()).toMillis();
      executor.execute(() -> ask(open));
    }
  }

  private void ask(Map<Bytes32, InferenceResponse> open) {
    try {
      for (AuditState state :
          context.oracles().audits(committee, oracle, open.keySet()).getStatesList()) {
        if (state.hasResult()) {
          record(state, open);
        }
      }
    } catch (PortException | RuntimeException e) {
      LOG.debug("Failed to read an oracle's audit results: {}", e.getMessage());
    }
  }

  private void record(AuditState state, Map<Bytes32, InferenceResponse> open) throws PortException {
    Signed<AuditResult> result =
        Wire.read("oracle " + oracle, state.getResult(), AuditResult.TYPE, AuditResult::fromWords);
    InferenceResponse response = open.get(result.message().request());
    if (response == null || !decided.add(response.request())) {
      return;
    }
    var pass = new AuditResult(response.request(), response.transcriptHash(), AuditResult.PASSED);
    // Without a ratio, the oracle judged by the band, which passes less precise answers.
    if (state.hasRatio()
        && new SignedMessage<>(pass, result.signature()).isSignedBy(context.domain(), oracle)) {
      passed.add(response.request());
    }
  }
}
