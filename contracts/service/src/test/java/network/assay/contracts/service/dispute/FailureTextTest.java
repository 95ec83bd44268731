package network.assay.contracts.service.dispute;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class FailureTextTest {
  @Test
  void anOraclesMessageCannotControlTheTerminal() {
    Status status = Status.INTERNAL.withDescription("a\u009b2J\u202eb\u2028c");

    assertThat(EvidenceClient.describe(status.asException())).isEqualTo("INTERNAL: a?2J?b?c");
  }
}
