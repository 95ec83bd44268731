package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.Locale;

/**
 * A deduction from a device's telemetry score, for consecutive readings that broke one rule or are
 * missing. The value and the limit belong to the first reading.
 *
 * @param rule the name of the broken scoring rule, or {@code missing}, {@code offline}, {@code
 *     conflict} or {@code malformed}
 * @param untilMs the time of the last reading
 * @param source for the rule {@code copy}, where the readings were seen before; otherwise empty
 */
public record Deduction(
    String rule,
    String part,
    String field,
    long timeMs,
    long untilMs,
    int readings,
    BigDecimal value,
    BigDecimal limit,
    String source) {

  public Deduction(
      String rule,
      String part,
      String field,
      long timeMs,
      long untilMs,
      int readings,
      BigDecimal value,
      BigDecimal limit) {
    this(rule, part, field, timeMs, untilMs, readings, value, limit, "");
  }

  public String describe() {
    String subject = part.isEmpty() ? field : part + "/" + field;
    return String.format(
        Locale.ROOT,
        "%s %s %s: %s (%d reading%s)",
        Instant.ofEpochMilli(timeMs),
        rule,
        subject,
        String.format(Locale.ROOT, pattern(), value.toPlainString(), limit.toPlainString(), source),
        readings,
        readings == 1 ? "" : "s");
  }

  private String pattern() {
    return switch (rule) {
      case "step" -> "changed by %s, limit %s";
      case "counter" -> "counted %s since the last reading or a restart, limit %s";
      case "speed" -> "moved %s m, limit %s m";
      case "sun" -> "value %s in the dark, limit %s";
      case "flat" -> "constant for %s readings, limit %s";
      case "copy" -> "%s different values repeat %3$s, limit %2$s";
      case "offline" -> "answered %s %% of the oracles' echoes";
      case "missing" -> "%s readings where %s are required";
      case "conflict" -> "%s different batches for one slot, limit %s";
      case "malformed" -> "%s unreadable batch, limit %s";
      default -> "value %s, limit %s";
    };
  }

  Deduction extendedTo(long lastMs, int more) {
    return new Deduction(rule, part, field, timeMs, lastMs, readings + more, value, limit, source);
  }
}
