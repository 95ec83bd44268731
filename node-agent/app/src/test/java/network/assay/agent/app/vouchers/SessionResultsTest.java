package network.assay.agent.app.vouchers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.wire.SessionRequest;
import network.assay.contracts.wire.SessionResult;
import org.junit.jupiter.api.Test;

class SessionResultsTest {
  private final SessionResults results = new SessionResults();
  private final List<String> sold = new ArrayList<>();

  @Test
  void aRepeatedRequestGetsItsResultAndIsSoldOnce() throws Exception {
    SessionResult first = results.once(request(1, 1, "a"), this::sell);

    assertThat(results.once(request(1, 1, "a"), this::sell)).isEqualTo(first);
    var _ = results.once(request(1, 2, "a"), this::sell);
    var _ = results.once(request(2, 1, "b"), this::sell);
    assertThat(sold).containsExactly("a", "a", "b");
  }

  @Test
  void aVoucherBuysNoOtherRequest() throws Exception {
    var _ = results.once(request(1, 1, "a"), this::sell);

    assertThatThrownBy(() -> results.once(request(1, 1, "b"), this::sell))
        .hasMessageStartingWith("VOUCHER_USED");
    assertThat(sold).containsExactly("a");
  }

  @Test
  void aVoucherIsFreeAfterAFailure() throws Exception {
    SessionResults.Sale failing =
        _ -> {
          throw new IllegalStateException("no engine");
        };
    assertThatThrownBy(() -> results.once(request(1, 1, "a"), failing)).hasMessage("no engine");

    var _ = results.once(request(1, 1, "b"), this::sell);
    assertThat(sold).containsExactly("b");
  }

  private SessionResult sell(SessionRequest request) {
    sold.add(request.getInput().toStringUtf8());
    return SessionResult.newBuilder().setRows(sold.size()).build();
  }

  private static SessionRequest request(long jobId, int cumulative, String input) {
    return SessionRequest.newBuilder()
        .setJobId(jobId)
        .setCumulative(ByteString.copyFrom(new byte[] {(byte) cumulative}))
        .setInput(ByteString.copyFromUtf8(input))
        .build();
  }
}
