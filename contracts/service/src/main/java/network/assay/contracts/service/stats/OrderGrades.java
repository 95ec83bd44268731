package network.assay.contracts.service.stats;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Finds the grades of orders in a transaction's input. Events carry only an order's hash, but the
 * transaction that funds a job contains the order.
 */
public final class OrderGrades {
  private static final int WORD = 32;
  private static final int SELECTOR = 4;
  private static final int ORDER_BYTES = Order.TYPE.fields().size() * WORD;

  private OrderGrades() {}

  /**
   * The grade of each of these consumers' orders, by order hash. Calls may be nested in a batch or
   * a wallet's call, so every position is tried. A false match has a hash that no job has.
   */
  public static Map<Bytes32, Grade> in(byte[] input, Set<Address> consumers, Markets markets) {
    Map<Bytes32, Grade> grades = new HashMap<>();
    for (int at = SELECTOR; at + ORDER_BYTES <= input.length; at += SELECTOR) {
      if (consumers.contains(Address.of(Arrays.copyOfRange(input, at + 12, at + WORD)))) {
        try {
          Order order = Order.fromWords(Arrays.copyOfRange(input, at, at + ORDER_BYTES));
          Grade grade = Grade.of(order.grade());
          grades.put(order.digest(markets.fixed()), grade);
          markets.metered().ifPresent(market -> grades.put(order.digest(market), grade));
        } catch (ProtocolException | IllegalArgumentException _) {
          // The address stands here for another reason.
        }
      }
    }
    return grades;
  }
}
