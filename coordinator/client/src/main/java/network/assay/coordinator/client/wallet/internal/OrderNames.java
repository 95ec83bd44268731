package network.assay.coordinator.client.wallet.internal;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.coordinator.client.ConsumerException;

/** Finds the order that a list shows under a name, such as a rental's or a service's. */
public record OrderNames(WalletOrders wallet, Consumer<String> warn) {
  /** An order's hash, a job id or a session's number. */
  private static final Pattern ID = Pattern.compile("0[xX]\\p{XDigit}{64}|[0-9]{1,20}");

  private static final int LISTED_MAX = 5;

  public static boolean isName(String word) {
    return !ID.matcher(word).matches();
  }

  /** The hash of the only open order with this name, or else of the newest one that has ended. */
  public String hashOf(String name) {
    List<String> open = named(name, WalletOrders.Scope.OPEN);
    if (open.size() > 1) {
      throw new ConsumerException(
          "UNKNOWN_JOB",
          "%s has %d open orders. Name one of them: %s."
              .formatted(
                  name,
                  open.size(),
                  open.stream().limit(LISTED_MAX).collect(Collectors.joining(", "))));
    }
    return open.stream()
        .findFirst()
        .or(() -> named(name, WalletOrders.Scope.ALL).stream().findFirst())
        .orElseThrow(
            () -> new ConsumerException("UNKNOWN_JOB", "This wallet has no order of that name."));
  }

  private List<String> named(String name, WalletOrders.Scope scope) {
    return wallet.list(scope, warn).stream()
        .filter(line -> line.isNamed(name))
        .map(line -> line.orderHash().hex())
        .toList();
  }
}
