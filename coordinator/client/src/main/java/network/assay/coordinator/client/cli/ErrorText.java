package network.assay.coordinator.client.cli;

import java.util.Map;
import network.assay.coordinator.client.cli.order.NoOfferText;
import network.assay.coordinator.client.cli.order.NoOfferText.Billing;

/**
 * An error as a person at the command line reads it, with the option or command that helps.
 * Released clients parse the coordinator's own wording, so that stays on the wire and in {@code
 * --json}.
 */
final class ErrorText {
  private static final String NOT_AN_ID =
      "The coordinator rejected the request: the job id must consist of decimal digits.";
  private static final String LIST_ORDERS = "assay job ls lists your orders.";

  /** By error code. */
  private static final Map<String, String> REMEDIES =
      Map.of(
          "BALANCE_TOO_SMALL", "On a test network, assay wallet faucet gets dollars.",
          "UNKNOWN_JOB", LIST_ORDERS,
          "UNKNOWN_QUESTION",
              "--show also takes the asker's address. For an order, use assay job get.",
          "UNKNOWN_ORDER", "Name the folder in which you ordered with --orders.");

  private ErrorText() {}

  /**
   * The line for standard error. It starts with the code.
   *
   * @param isMetered whether the command names a price for each second
   */
  static String of(String code, String message, boolean isMetered) {
    String text = NoOfferText.rewrite(message, isMetered ? Billing.BY_SECOND : Billing.FIXED);
    text = text.replace(NOT_AN_ID, "Name an order by its hash (0x…) or its job id. " + LIST_ORDERS);
    String line = text.startsWith(code + ": ") ? text : code + ": " + text;
    return REMEDIES.containsKey(code) ? line + " " + REMEDIES.get(code) : line;
  }
}
