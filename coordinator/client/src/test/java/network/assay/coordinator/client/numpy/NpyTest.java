package network.assay.coordinator.client.numpy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Against bytes that numpy.save of NumPy 2.4.6 wrote. */
class NpyTest {
  private static final String INTEGERS =
      "{'descr': '<i4', 'fortran_order': False, 'shape': (2, 3), }";

  private static byte[] numpy(String header, String data) {
    String padded = header + " ".repeat(117 - header.length()) + "\n";
    byte[] head = ("\u0093NUMPY\u0001\u0000v\u0000" + padded).getBytes(ISO_8859_1);
    byte[] numbers = HexFormat.of().parseHex(data);
    byte[] file = Arrays.copyOf(head, head.length + numbers.length);
    System.arraycopy(numbers, 0, file, head.length, numbers.length);
    return file;
  }

  @Test
  void whatIsWrittenIsWhatNumpyWrites() {
    assertThat(Npy.of(new int[][] {{1, -2, 3}, {4, 5, -6}}))
        .isEqualTo(numpy(INTEGERS, "01000000feffffff030000000400000005000000faffffff"));
    assertThat(Npy.of(new double[] {1.5, -2.5}, 2))
        .isEqualTo(
            numpy(
                "{'descr': '<f8', 'fortran_order': False, 'shape': (2,), }",
                "000000000000f83f00000000000004c0"));
  }

  @Test
  void everyOrderOfBytesAndEntriesIsRead() {
    Npy columns =
        Npy.parse(
            "a",
            numpy("{'descr': '|i1', 'fortran_order': True, 'shape': (2, 3), }", "0104fe0503fa"));
    assertThat(columns.shape()).isEqualTo("2×3");
    assertThat(columns.integer(0, 1)).isEqualTo(-2);
    assertThat(columns.integer(1, 2)).isEqualTo(-6);
    Npy big =
        Npy.parse(
            "a",
            numpy(
                "{'descr': '>i2', 'fortran_order': False, 'shape': (2, 2), }", "0001fffe00040005"));
    assertThat(big.integer(0, 1)).isEqualTo(-2);
    assertThat(big.real(1, 1)).isEqualTo(5);
    Npy floats =
        Npy.parse(
            "a",
            numpy(
                "{'descr': '<f4', 'fortran_order': False, 'shape': (2, 2), }",
                "0000003f0000803f0000004000004040"));
    assertThat(floats.real(0, 0)).isEqualTo(0.5f);
    Npy labels =
        Npy.parse(
            "a",
            numpy(
                "{'descr': '<i8', 'fortran_order': False, 'shape': (2,), }",
                "00000000000000000100000000000000"));
    assertThat(labels.integers()).containsExactly(0, 1);
  }

  @Test
  void whatIsNoArrayOfNumbersIsRefusedByName() {
    refused("NOT_NPY", "hello, I am a text".getBytes(ISO_8859_1));
    refused("NOT_NPY", new byte[0]);
    byte[] good = numpy(INTEGERS, "01000000feffffff030000000400000005000000faffffff");
    refused("NOT_NPY", Arrays.copyOf(good, good.length - 1));
    refused("NOT_NPY", Arrays.copyOf(good, 50));
    refused("NOT_NPY", numpy(INTEGERS.replace("(2, 3)", "(99999999999, 3)"), "00"));
    refused("NOT_NPY", numpy(INTEGERS.replace("(2, 3)", "(65536, 65536)"), ""));
    refused("UNKNOWN_DTYPE", numpy(INTEGERS.replace("<i4", "<c8"), "00"));
    Npy floats = Npy.parse("a", Npy.of(new double[] {1, 2}, 1, 2));
    assertThatThrownBy(() -> floats.integer(0, 0)).hasMessageContaining("must contain integers");
    assertThatThrownBy(floats::integers).hasMessageContaining("shape (1×2)");
    Npy row = Npy.parse("a", Npy.of(new double[] {1, 2}, 2));
    assertThatThrownBy(row::rows).hasMessageContaining("must be a matrix");
  }

  private static void refused(String reason, byte[] file) {
    assertThatThrownBy(() -> Npy.parse("a", file))
        .extracting(e -> ((network.assay.coordinator.client.ConsumerException) e).reason())
        .isEqualTo(reason);
  }
}
