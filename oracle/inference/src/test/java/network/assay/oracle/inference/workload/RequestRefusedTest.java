package network.assay.oracle.inference.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestRefusedTest {
  @Test
  void aSealedRequestsRefusalKeepsItsSizesAndNothingElse() {
    assertThat(RequestRefused.tooLong(8_192, "9000 tokens").withoutQuotes())
        .hasMessageContainingAll("8192 tokens", "9000 tokens");
    assertThat(RequestRefused.tooLong(8_192, "the word secret").withoutQuotes())
        .hasMessage("The device refused the sealed request (CONTEXT_LENGTH_EXCEEDED).");
    assertThat(RequestRefused.invalid("secret", "secret").withoutQuotes().param()).isEmpty();
  }
}
