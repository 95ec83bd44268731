package network.assay.contracts.client.assay;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.Structs.ShownJob;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobCard;

/** The calls that the fixed-price market and the metered market have in common. */
abstract sealed class JobCalls permits MarketCalls, RateCalls {
  /** The contract functions that both markets have, each encoded with that market's ABI. */
  record Functions(
      BiFunction<Long, JobCard, Call<Boolean>> isBoundTo,
      LongFunction<Call<Long>> liableUntil,
      Function<List<ShownJob>, Call<Void>> releaseLocks) {}

  final ContractReader reader;
  final Address market;
  final ShownJobs shown;
  private final Functions functions;

  JobCalls(ContractReader reader, Address market, ShownJobs shown, Functions functions) {
    this.reader = reader;
    this.market = market;
    this.shown = shown;
    this.functions = functions;
  }

  /**
   * Whether the job's record matches the hash that the market stores. Always false for a reported
   * fixed-price job, whose stored hash also covers the outcome.
   */
  public boolean isBoundTo(long jobId, JobCard card) {
    return readJob(jobId, functions.isBoundTo().apply(jobId, card));
  }

  /** Rebuilds the job's record and outcome from the market's logs, for use as call arguments. */
  public JobCardFold shown(long jobId) {
    return shown.of(jobId);
  }

  /**
   * Returns the end of a refunded job's liability window: the last second of chain time at which
   * the job can get the verdict FRAUD. Returns 0 if the job has no such window running.
   */
  public long liableUntil(long jobId) {
    return reader.readIfPresent(market, functions.liableUntil().apply(jobId)).orElse(0L);
  }

  /** Frees the stake lock of a refunded job after its liability window. Anyone may send it. */
  public TxIntent releaseLock(String id, long jobId, JobCard card) {
    return intent(id, functions.releaseLocks().apply(List.of(new ShownJob(jobId, card))));
  }

  <R> R readJob(long jobId, Call<R> call) {
    return reader.read(call + " of job " + Long.toUnsignedString(jobId), market, call);
  }

  TxIntent intent(String id, Call<?> call) {
    return TxIntent.call(id, market, call.data());
  }
}
