package network.assay.oracle.tools.attest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import network.assay.oracle.verify.attest.AttestException;
import org.junit.jupiter.api.Test;

class ResultTest {
  @Test
  void textFromTheEvidenceCannotControlTheTerminal() {
    String hostile = "b" + Character.toString(0x202e) + "c";
    StringWriter out = new StringWriter();
    Result.unusable(Optional.empty(), new AttestException("BAD", hostile, "text"))
        .print(new PrintWriter(out, true));
    assertThat(out.toString()).contains("b c");
  }
}
