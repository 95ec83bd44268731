package network.assay.coordinator.app.services;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The streams that the relay expects from agents, by the secret that each must show. */
final class Tickets<T> {
  private static final int SECRET_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Map<String, Predicate<AgentStream<T>>> takers = new ConcurrentHashMap<>();

  static String newTicket() {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return HexFormat.of().formatHex(secret);
  }

  /** The taker runs on a network thread, and returns false to refuse. */
  void expect(String ticket, Predicate<AgentStream<T>> taker) {
    takers.put(ticket, taker);
  }

  /** Expects a new ticket, and returns it. */
  String issue(Predicate<AgentStream<T>> taker) {
    String ticket = newTicket();
    expect(ticket, taker);
    return ticket;
  }

  void revoke(String ticket) {
    takers.remove(ticket);
  }

  boolean redeem(String ticket, AgentStream<T> stream) {
    return takers.getOrDefault(ticket, _ -> false).test(stream);
  }
}
