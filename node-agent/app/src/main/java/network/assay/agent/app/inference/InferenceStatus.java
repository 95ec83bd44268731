package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.List;
import network.assay.agent.app.inference.journal.ExpiredPay;
import network.assay.contracts.protocol.Bytes32;

/**
 * The inference part of {@code assay agent status}. Amounts are token base units.
 *
 * @param membership {@code new}, {@code joining}, {@code member}, {@code leaving} or {@code left}
 * @param problems everything that keeps the agent from selling or being paid
 * @param heldPay committed on chain and waiting for audits
 * @param windows closed and not yet paid
 * @param suspendedUntil chain time; 0 unless the provider is suspended now
 * @param failedAudits since the agent started
 * @param forfeited the refunds and penalties of those that are on chain
 * @param unclaimed the price of the responses that are served, but in no committed window
 * @param expired the price of the responses that were not charged in time
 */
public record InferenceStatus(
    String membership,
    boolean bonded,
    List<String> problems,
    BigInteger reserve,
    BigInteger reserveTarget,
    BigInteger debt,
    BigInteger heldPay,
    int windows,
    long suspendedUntil,
    List<Model> models,
    long failedAudits,
    BigInteger forfeited,
    BigInteger unclaimed,
    List<ExpiredPay.Day> expired) {
  /** In a problem, the cause follows this. */
  public static final String LOAD_FAILED = "The model failed to load: ";

  /**
   * A listed model that the agent is configured to sell.
   *
   * @param hardware the device that runs it; empty until it is loaded
   * @param inputPrice per million tokens
   * @param cachedPrice the input price while the offer has no discount
   * @param served requests since the agent started
   * @param state {@code loading} or {@code awake}; on demand also {@code asleep}, {@code queued} or
   *     {@code leaving}
   * @param gpus the UUIDs of the GPUs that a model on demand has now
   */
  public record Model(
      Bytes32 id,
      String name,
      String hardware,
      boolean offered,
      boolean attested,
      BigInteger inputPrice,
      BigInteger outputPrice,
      BigInteger cachedPrice,
      long served,
      String state,
      List<String> gpus) {}
}
