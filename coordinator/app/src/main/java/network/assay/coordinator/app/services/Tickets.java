package network.assay.coordinator.app.services;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The streams that the relay expects from agents, by the secret that each must show. */
final class Tickets<T> {
  private static final int SECRET_BYTES = 16;

  private final SecureRandom random = new SecureRandom();
  private final Map<String, Predicate<AgentStream<T>>> takers = new ConcurrentHashMap<>();

  /** Returns a new ticket. The taker runs on a network thread, and returns false to refuse. */
  String issue(Predicate<AgentStream<T>> taker) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    String ticket = HexFormat.of().formatHex(secret);
    takers.put(ticket, taker);
    return ticket;
  }

  void revoke(String ticket) {
    takers.remove(ticket);
  }

  boolean redeem(String ticket, AgentStream<T> stream) {
    return takers.getOrDefault(ticket, _ -> false).test(stream);
  }
}
