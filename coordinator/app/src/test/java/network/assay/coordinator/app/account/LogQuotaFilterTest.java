package network.assay.coordinator.app.account;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import network.assay.contracts.client.rpc.internal.LogQuota;
import org.junit.jupiter.api.Test;

class LogQuotaFilterTest {
  @Test
  void aRequestGetsTwoHundredLogQueriesAndItsThreadKeepsNoLimit() throws Exception {
    var allowed = new AtomicLong();
    new LogQuotaFilter().doFilterInternal(null, null, (_, _) -> allowed.set(allowedOfAThousand()));
    assertThat(allowed).hasValue(200);
    assertThat(allowedOfAThousand()).isEqualTo(1_000);
  }

  private static long allowedOfAThousand() {
    return IntStream.range(0, 1_000).filter(_ -> LogQuota.take()).count();
  }
}
