package network.assay.contracts.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class Bytes32Test {
  @Test
  void everyBitCountsAndTheOrderIsThatOfUnsignedNumbers() {
    Bytes32 before = Bytes32.ZERO;
    for (int bit = 0; bit < 256; bit++) {
      byte[] bytes = new byte[Bytes32.SIZE];
      bytes[31 - bit / 8] = (byte) (1 << (bit % 8));
      Bytes32 value = Bytes32.of(bytes);
      assertThat(value.toArray()).isEqualTo(bytes);
      assertThat(value)
          .isGreaterThan(before)
          .isNotEqualTo(Bytes32.ZERO)
          .isEqualTo(Bytes32.of(bytes))
          .hasSameHashCodeAs(Bytes32.of(bytes));
      before = value;
    }
  }
}
