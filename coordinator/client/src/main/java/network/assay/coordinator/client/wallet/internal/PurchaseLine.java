package network.assay.coordinator.client.wallet.internal;

import java.math.BigInteger;
import java.util.Locale;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.support.PrintableText;
import tools.jackson.databind.JsonNode;

/**
 * A purchase in one line of a terminal.
 *
 * @param price empty if it is not known
 * @param runs its image or model
 */
public record PurchaseLine(String name, String state, String price, BigInteger spent, String runs) {
  public static PurchaseLine hourly(
      String name, String state, BigInteger price, BigInteger spent, String runs) {
    return new PurchaseLine(name, state, Amounts.dollars(price) + "/h", spent, runs);
  }

  /** Reads the {@code purchase} of a coordinator's answer, and puts its kind before its name. */
  public static PurchaseLine read(JsonNode purchase) {
    String kind = purchase.path("kind").asString("").toLowerCase(Locale.ROOT);
    BigInteger price = new BigInteger(purchase.path("price").asString("0"));
    String unit = purchase.path("hourly").asBoolean(false) ? "/h" : "";
    return new PurchaseLine(
        kind + " " + purchase.path("name").asString(""),
        PrintableText.of(purchase.path("state").asString(""), "?"),
        price.signum() == 0 ? "" : Amounts.dollars(price) + unit,
        new BigInteger(purchase.path("spent").asString("0")),
        purchase.path("runs").asString(""));
  }

  public String text() {
    String cost = (price + "  spent " + Amounts.dollars(spent)).strip();
    return PrintableText.of("%s  %-11s  %s  %s".formatted(name, state, cost, runs).strip(), "?");
  }
}
