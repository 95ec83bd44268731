package network.assay.oracle.tools.attest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.oracle.verify.fixture.vectors.Vectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** NVIDIA's recording of a board has no manifests and no OCSP responses. */
class RecordedBoardTest {
  private static final String POLICY =
      """
      {"version":1,"name":"t","families":{
        "nvidia-gpu":{"accept":[{"architecture":"HOPPER"}],"limits":{"board.required":1}},
        "nvidia-switch":{"accept":[{"architecture":"LS10"}]}}}
      """;

  @TempDir Path folder;

  private String verify(String... kinds) throws IOException {
    ObjectNode lists = JsonMapper.shared().createObjectNode();
    for (String kind : kinds) {
      byte[] file =
          Vectors.assume().bytes("nvidia/NVIDIA+nvtrust/data__" + kind + "_evidence.json");
      lists.set(kind, JsonMapper.shared().readTree(file));
    }
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int code =
        OracleToolsCommand.execute(
            out,
            out,
            "attest",
            "verify",
            "--json",
            "--at=1735689600",
            "--policy=" + Files.writeString(folder.resolve("policy.json"), POLICY),
            "--evidence=" + Files.writeString(folder.resolve("board.json"), lists.toString()));
    return code + " " + text;
  }

  @Test
  void withoutItsSwitchesItIsRejectedAndWithoutCollateralItIsUndecided() throws IOException {
    assertThat(verify("gpu")).startsWith("1 ").contains("8 GPUs and 0 switches");
    assertThat(verify("gpu", "switch"))
        .startsWith("2 ")
        .contains("a full check of the GPUs and switches");
  }
}
