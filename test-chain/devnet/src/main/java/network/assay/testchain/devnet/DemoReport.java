package network.assay.testchain.devnet;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.client.governance.Units;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The result of a demo, exactly as {@code --json} prints it. Amounts are token base units, as
 * decimal strings.
 *
 * @param chain the chain's software and version
 * @param gas the median transaction gas of each operation in this run
 * @param deployment the path of the address book, which identifies the receipts' committee
 * @param failures the checks that failed; empty if the demo succeeded
 * @param chats the chat responses; empty if the chat model is not available
 */
public record DemoReport(
    String chain,
    double elapsedSeconds,
    List<JobRow> jobs,
    List<SlashRow> slashes,
    List<PaymentRow> payments,
    int oracleCount,
    Map<String, Long> gas,
    List<String> receipts,
    String deployment,
    List<String> failures,
    List<ChatRow> chats,
    List<DeviceRow> devices) {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  /** One job (one attempt to run an order). {@code verdict} is NONE if none was reported. */
  public record JobRow(
      String id,
      int attempt,
      String state,
      String verdict,
      String paid,
      String refunded,
      String provider,
      String providerName,
      String story) {}

  public record SlashRow(
      String jobId,
      String provider,
      String taken,
      String compensation,
      String burned,
      String insurance) {}

  /** An account's total of wallet, credit and stake, before and after the demo. */
  public record PaymentRow(String who, String before, String after, String change) {}

  /** One answer that was paid per token; {@code audit} is the receipt's audit state. */
  public record ChatRow(
      String providerName,
      String model,
      String question,
      String answer,
      long inputTokens,
      long outputTokens,
      String paid,
      String audit,
      String refunded,
      String receipt) {}

  /**
   * One telemetry device's result for an hour, and the rewards that its owner claimed.
   *
   * @param quality the score out of 1,000: the share of required readings that passed the checks
   */
  public record DeviceRow(
      String name, String device, long hour, int quality, List<String> deductions, String reward) {}

  public String toJson() {
    return JSON.writeValueAsString(this);
  }

  public void print(PrintWriter out, boolean verbose) {
    if (!chats.isEmpty()) {
      out.println();
      table(
          out,
          List.of("chat provider", "tokens in", "tokens out", "paid", "audit", "refunded"),
          chats.stream()
              .map(c ->
                  List.of(
                      c.providerName(),
                      Long.toString(c.inputTokens()),
                      Long.toString(c.outputTokens()),
                      dollars(c.paid()),
                      c.audit(),
                      dollars(c.refunded())))
              .toList());
    }
    out.println();
    table(
        out,
        List.of(
            "job", "attempt", "provider", "state", "verdict", "paid", "refunded", "what it shows"),
        jobs.stream()
            .map(j ->
                List.of(
                    j.id(),
                    Integer.toString(j.attempt()),
                    j.providerName(),
                    j.state(),
                    j.verdict(),
                    dollars(j.paid()),
                    dollars(j.refunded()),
                    j.story()))
            .toList());
    out.println();
    table(
        out,
        List.of("account", "before", "after", "change"),
        payments.stream()
            .map(
                p -> List.of(p.who(), dollars(p.before()), dollars(p.after()), dollars(p.change())))
            .toList());
    out.println();
    table(
        out,
        List.of("weather station", "quality", "deductions", "reward claimed"),
        devices.stream()
            .map(d ->
                List.of(
                    d.name(),
                    d.quality() / 10 + " %",
                    Integer.toString(d.deductions().size()),
                    dollars(d.reward())))
            .toList());
    for (SlashRow slash : slashes) {
      out.printf(
          "%nThe cheat lost %s of stake for job %s: %s to the consumer, %s burned, %s to insurance.%n",
          dollars(slash.taken()),
          slash.jobId(),
          dollars(slash.compensation()),
          dollars(slash.burned()),
          dollars(slash.insurance()));
    }
    out.println();
    if (verbose) {
      gas.forEach((operation, units) -> out.printf("gas  %-24s %,9d%n", operation, units));
      out.println();
    }
    out.println("Check a receipt without trusting anyone:");
    Stream.concat(chats.stream().map(ChatRow::receipt), receipts.stream())
        .limit(verbose ? Long.MAX_VALUE : 1)
        .forEach(path -> out.printf("  ./assay verify --deployment %s %s%n", deployment, path));
    out.printf("%s, %d oracles, %.1f s%n", chain, oracleCount, elapsedSeconds);
    failures.forEach(failure -> out.println("FAILED: " + failure));
  }

  static String dollars(String baseUnits) {
    return Units.dollars(new BigInteger(baseUnits));
  }

  private static void table(PrintWriter out, List<String> head, List<List<String>> rows) {
    List<List<String>> all = new ArrayList<>(List.of(head));
    all.addAll(rows);
    int[] widths = new int[head.size()];
    for (List<String> row : all) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    for (List<String> row : all) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        line.append(("%-" + widths[i] + "s  ").formatted(row.get(i)));
      }
      out.println(line.toString().stripTrailing());
    }
  }
}
