package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Closes sessions. With a folder, it stores the signed message that closes one before that is paid,
 * so the next start can close what a killed process left, and no key is ever on disk.
 */
final class SessionCloser {
  private record Close(Signature signature, Instant signedAt) {}

  private final Market api;
  private final InferenceClient.Builder settings;
  private final Optional<DataFolder.Section> files;
  private final Map<Bytes32, Close> open = new ConcurrentHashMap<>();
  private final Set<Bytes32> closing = ConcurrentHashMap.newKeySet();

  SessionCloser(Market api, InferenceClient.Builder settings, Optional<DataFolder.Section> files) {
    this.api = api;
    this.settings = settings;
    this.files = files;
  }

  /** Takes over the sessions that an earlier run left in the folder. */
  void resume() throws IOException {
    DataFolder.Section folder = files.orElseThrow();
    for (Bytes32 id : folder.ids()) {
      try {
        JsonNode stored = MarketApi.JSON.readTree(Files.readAllBytes(folder.file(id)));
        Signature signature = Signature.fromHex(stored.path("closeSignature").asString());
        open.put(id, new Close(signature, folder.modified(id)));
        closing.add(id);
      } catch (IOException | JacksonException | ProtocolException e) {
        settings.warnings.accept("The session file " + folder.file(id) + " is unusable: " + e);
      }
    }
    if (!closing.isEmpty()) {
      settings.warnings.accept(
          "An earlier run left %d session(s) open. They are being closed, and their unspent escrow returns to the wallet."
              .formatted(closing.size()));
    }
  }

  /** Call it before the session is paid. */
  void add(PaidSession session, Signature signature) throws IOException {
    if (files.isPresent()) {
      ObjectNode stored =
          MarketApi.JSON
              .createObjectNode()
              .put("session", Hex.encode(session.terms.words()))
              .put("closeSignature", signature.hex());
      files.get().write(session.id, MarketApi.JSON.writeValueAsBytes(stored));
    }
    open.put(session.id, new Close(signature, settings.clock.instant()));
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Closes these sessions, and retries those that could not be closed earlier. */
  void close(List<PaidSession> finished) {
    finished.forEach(session -> closing.add(session.id));
    closing.removeIf(this::tryClose);
  }

  /** Closes every session, and returns how many the coordinator did not confirm. */
  int closeAll() {
    closing.addAll(open.keySet());
    close(List.of());
    return closing.size();
  }

  private boolean tryClose(Bytes32 id) {
    Close close = open.get(id);
    if (close != null && !send(id, close)) {
      return false;
    }
    open.remove(id);
    // A file that stays is closed again at the next start, which does no harm.
    files.ifPresent(folder -> folder.file(id).toFile().delete());
    return true;
  }

  /** Whether nothing is left to do for this session. */
  private boolean send(Bytes32 id, Close close) {
    try {
      api.close(id, close.signature());
      return true;
    } catch (RequestRefused refused) {
      // An unknown session can still open while its payment is valid. Any session expires.
      long retryS =
          refused.status() == 404 ? SessionManager.PAYMENT_VALID_S : SessionManager.LIFE_MAX_S;
      return settings.clock.instant().isAfter(close.signedAt().plusSeconds(retryS));
    }
  }
}
