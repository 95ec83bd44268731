package network.assay.agent.app.vouchers;

import java.math.BigInteger;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.wire.SessionRequest;
import network.assay.contracts.wire.SessionResult;

/**
 * The results of the latest vouchers. A coordinator can die between this device's answer and the
 * consumer, who then repeats its request with the same voucher and pays only once.
 */
final class SessionResults {
  private static final int RESULTS_MAX = 1_000;

  /** A coordinator passes on no larger result. */
  private static final int RESULT_BYTES_MAX = ChatAnswer.BYTES_MAX;

  private final Map<Voucher, Sold> sold = Collections.synchronizedMap(BoundedMap.fifo(RESULTS_MAX));

  /** Takes a request's payment and computes its result. */
  interface Sale {
    SessionResult sell(SessionRequest request) throws WorkRefusedException, InterruptedException;
  }

  private record Voucher(long jobId, BigInteger cumulative) {}

  private record Sold(Bytes32 request, CompletableFuture<SessionResult> result) {}

  /** Sells the request, unless its voucher has already bought it. */
  SessionResult once(SessionRequest request, Sale sale)
      throws WorkRefusedException, InterruptedException {
    Voucher voucher =
        new Voucher(request.getJobId(), new BigInteger(1, request.getCumulative().toByteArray()));
    Sold mine = new Sold(Keccak.hash(request.toByteArray()), new CompletableFuture<>());
    Sold earlier = sold.putIfAbsent(voucher, mine);
    if (earlier != null) {
      if (!earlier.request().equals(mine.request())) {
        throw new ProtocolException("VOUCHER_USED", earlier.request(), mine.request());
      }
      return earlier.result().join();
    }
    try {
      SessionResult result = sale.sell(request);
      boolean _ = mine.result().complete(result);
      if (result.getPlaintext().size() > RESULT_BYTES_MAX) {
        var _ = sold.remove(voucher);
      }
      return result;
    } catch (RuntimeException | WorkRefusedException | InterruptedException e) {
      var _ = sold.remove(voucher);
      boolean _ = mine.result().completeExceptionally(e);
      throw e;
    }
  }
}
