package network.assay.contracts.client.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Test;

class BytecodeTest {
  @Test
  void theHashCoversAllCodeWithTheReleasedTeamDollar() throws IOException {
    Map<String, String> released = new LinkedHashMap<>(Bytecode.ALL);
    released.put(
        "TeamDollar", Files.readString(Path.of("../vectors/team-dollar-0.6.0.txt")).strip());

    assertThat(Bytecode.HASH)
        .as("Another hash gives every plan other addresses, so deploy --yes refuses older networks")
        .isEqualTo(Keccak.hashUtf8(released.toString()));
  }
}
