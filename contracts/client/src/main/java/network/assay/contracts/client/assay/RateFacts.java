package network.assay.contracts.client.assay;

import java.math.BigInteger;
import network.assay.contracts.protocol.JobState;

/**
 * A metered job as the RateMarket stores it (see IRateBook.RateView). Amounts are in token base
 * units, and times in seconds of chain time.
 *
 * @param state the current state, including FINAL, which is derived from the time
 * @param session whether the job is paid per request, by vouchers only
 * @param stopping whether a stop was requested, after which {@code runUntil} can only decrease
 * @param closesAt the time after which anyone may close the job
 * @param funded the total paid into escrow, minus refunds
 * @param paid the total paid by vouchers and verdicts
 * @param locked the part of the provider's stake that is locked for the job
 */
public record RateFacts(
    JobState state,
    boolean session,
    boolean stopping,
    long startedAt,
    long runUntil,
    long closesAt,
    long epoch,
    BigInteger funded,
    BigInteger paid,
    BigInteger locked) {}
