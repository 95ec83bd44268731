package network.assay.coordinator.app.web;

import java.math.BigInteger;
import java.util.regex.Pattern;
import network.assay.coordinator.match.Refusal;

/**
 * A condition of a request that ruled out devices, described for the consumer.
 *
 * @param sentence what was requested, and what is available
 * @param alone the number of devices that fail only this condition
 */
public record Shortfall(String condition, String sentence, int alone) {
  private static final Pattern AMOUNT = Pattern.compile("[0-9]+");

  static Shortfall of(Refusal refusal) {
    return switch (refusal.filter()) {
      case PRICE ->
          new Shortfall(
              "Price",
              "The cheapest device charges %s, and your limit is %s."
                  .formatted(money(refusal.want()), money(refusal.got())),
              refusal.alone());
      case MODEL ->
          new Shortfall(
              "Model", "These devices lack the model, or run no containers.", refusal.alone());
      case GRADE ->
          new Shortfall(
              "Verification", "These devices do not offer the grade you chose.", refusal.alone());
      case DEVICE_CLASS ->
          new Shortfall("Hardware", "These devices are of another class.", refusal.alone());
      case GPU_COUNT -> new Shortfall("GPUs", "These devices have fewer GPUs.", refusal.alone());
      case LIMITS -> new Shortfall("Limits", refusal.want() + ".", refusal.alone());
      case OPERATOR ->
          new Shortfall("Provider", "These devices belong to other providers.", refusal.alone());
      case CAPACITY ->
          new Shortfall("Room", "There is " + refusal.want() + ". Try again.", refusal.alone());
      default ->
          new Shortfall(
              refusal.filter().name().toLowerCase(java.util.Locale.ROOT).replace('_', ' '),
              "Requested: %s. Available: %s.".formatted(refusal.got(), refusal.want()),
              refusal.alone());
    };
  }

  private static String money(String text) {
    var amount = AMOUNT.matcher(text);
    return amount.find() ? Money.text(new BigInteger(amount.group())) : text;
  }
}
