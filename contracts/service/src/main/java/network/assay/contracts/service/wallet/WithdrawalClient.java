package network.assay.contracts.service.wallet;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.support.PrintableText;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Withdraws vault credit without gas: the wallet signs, and the coordinator sends. */
public record WithdrawalClient(URI coordinator, Deployment deployment, EcdsaSigner signer) {
  public static final String NO_MODULE =
      "This network needs ETH for a withdrawal, until its team runs 'assay deploy --upgrade'.";

  private static final String ROUTE = "/v1/withdrawals";
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration MINING_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration VALIDITY = Duration.ofMinutes(10);
  private static final int RESPONSE_BYTES_MAX = 16_384;

  /** How far the coordinator has come with a withdrawal. */
  public enum RelayState {
    /** It is the change of an order that has not ended. */
    HELD,
    SENDING,
    DONE,
    FAILED
  }

  /**
   * How far a relayed request has come.
   *
   * @param transaction empty until it is mined
   * @param reason empty unless it has failed
   */
  public record Progress(RelayState state, String transaction, String reason) {}

  /**
   * Withdraws, and waits for the transaction.
   *
   * @return the transaction's hash, as the coordinator reports it
   * @throws ConfigProblem with the reason, if the withdrawal is refused or not confirmed
   */
  public String withdraw(Address recipient, BigInteger amount) {
    byte[] nonce = new byte[Bytes32.SIZE];
    new SecureRandom().nextBytes(nonce);
    String request = sign(recipient, amount, Bytes32.of(nonce), VALIDITY);
    Progress progress = send(request, MINING_TIMEOUT);
    if (progress.state() != RelayState.DONE) {
      throw new ConfigProblem(
          "The withdrawal is not mined after %d minutes, but may still be. Check with 'assay wallet balance'."
              .formatted(MINING_TIMEOUT.toMinutes()));
    }
    return progress.transaction();
  }

  /** The body of a request. It is signed for the module of the wallet's own address book. */
  public String sign(Address recipient, BigInteger amount, Bytes32 nonce, Duration validity) {
    if (deployment.find(Withdrawal.CONTRACT).isEmpty()) {
      throw new ConfigProblem(NO_MODULE);
    }
    long deadline = exchange(null).path("chainTimeS").asLong(0) + validity.toSeconds();
    var withdrawal = new Withdrawal(signer.address(), recipient, amount, nonce, deadline);
    String signature = signer.sign(withdrawal.digest(deployment)).hex();
    return JsonMapper.shared()
        .writeValueAsString(Map.of("withdrawal", withdrawal.toText(), "signature", signature));
  }

  /** Repeats a signed request while it is being sent, for at most this long. Throws if it fails. */
  public Progress send(String request, Duration timeout) {
    long endNs = System.nanoTime() + timeout.toNanos();
    Progress progress = post(request);
    while (progress.state() == RelayState.SENDING && System.nanoTime() - endNs < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      progress = post(request);
    }
    if (progress.state() == RelayState.FAILED) {
      throw new ConfigProblem("The withdrawal failed: " + progress.reason());
    }
    return progress;
  }

  private Progress post(String request) {
    JsonNode body = exchange(request);
    RelayState state =
        Stream.of(RelayState.values())
            .filter(each -> each.name().equals(text(body, "state")))
            .findFirst()
            .orElseThrow(() ->
                new ConfigProblem("The coordinator reported no known state of the withdrawal."));
    return new Progress(state, text(body, "transaction"), text(body, "reason"));
  }

  private JsonNode exchange(@Nullable String request) {
    URI uri = coordinator.resolve(ROUTE);
    try (var http = new BoundedHttp(REQUEST_TIMEOUT, RESPONSE_BYTES_MAX)) {
      BoundedHttp.Answer answer = request == null ? http.get(uri) : http.postJson(uri, request);
      if (answer.status() == 404) {
        throw new ConfigProblem("A withdrawal needs ETH until this coordinator is updated.");
      }
      JsonNode body = JsonMapper.shared().readTree(answer.body().toArray());
      if (!answer.isOk()) {
        throw new ConfigProblem(
            "The coordinator does not relay the withdrawal. " + text(body, "detail"));
      }
      return body;
    } catch (IOException | JacksonException e) {
      throw new ConfigProblem(
          "The coordinator did not confirm the withdrawal: " + e.getMessage(), e);
    }
  }

  private static String text(JsonNode body, String field) {
    return PrintableText.of(body.path(field).asString(""), " ");
  }
}
