package network.assay.coordinator.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorTextTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3 with any GPU meet all but PRICE: the cheapest charges 800000, you allow 10000 \
            | the cheapest costs $0.80, and you allow $0.01; raise --max-price.
          1 with any GPU meet all but CAPACITY: requested: one more job; available: a device with room: \
          1 busy, 0 with too few GPUs free, 0 held by quotes, 0 with their volume sold \
            | every machine that fits is busy; try again later.
          1 with any GPU meet all but INPUT_KEY: requested: the device that the input is sealed to; \
          available: only other devices: order again to seal the input for one of them; nothing was paid \
            | the chosen provider did not take the order; order again; nothing was paid.
          GPU_MODEL left no node of 3 that meet the earlier conditions: requested: 4090; available: h100 \
            | you ask for 4090; on offer: h100. Change --gpu.
          """)
  void noOfferSaysWhatToChange(String refusal, String advice) {
    String message = "The coordinator rejected the request: none of 3 offers fits: " + refusal;
    assertThat(ErrorText.of("NO_OFFER", message, false))
        .isEqualTo("NO_OFFER: No offer fits: " + advice);
  }
}
