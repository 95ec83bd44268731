package network.assay.contracts.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.ProtocolException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerSetupTest {
  private static final String KEY = "ab".repeat(32);
  private static final ContainerSetup SETUP =
      new ContainerSetup(
          "web",
          List.of(new ContainerSetup.Mount(ContainerSetup.Source.VOLUME, "data", "/srv", false)),
          List.of(
              new ContainerSetup.Service(
                  "db", "image", List.of(), false, new TreeMap<>(Map.of("A", "b")), "", List.of())),
          List.of("ssh-ed25519 AAAA"),
          KEY,
          300);

  private static ContainerSetup parse(String json) {
    TreeMap<String, byte[]> files = new TreeMap<>();
    files.put(ContainerSetup.PATH, json.getBytes(StandardCharsets.UTF_8));
    return ContainerSetup.of(new FilePackage.Input(files, new TreeMap<>()));
  }

  private static String json() {
    return new String(SETUP.toBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void aSetupIsReadBackAndNeverPrintsItsKey() {
    assertThat(parse(json())).isEqualTo(SETUP);
    assertThat(SETUP.toString()).doesNotContain(KEY);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "data"      | "../../etc"
          "data"      | "a/b"
          "/srv"      | "/srv:rw,suid"
          "/srv"      | "/assay/access"
          "/srv"      | "/a/../proc"
          "VOLUME"    | null
          "db"        | "db 1.2.3.4"
          "image":"image" | "image":null
          "b"         | null
          ssh-ed25519 | command=x ssh-ed25519
          300         | 1
          "sshKeys"   | "more":1,"sshKeys"
          """)
  void aHostileSetupIsRefused(String good, String bad) {
    assertThatThrownBy(() -> parse(json().replace(good, bad)))
        .isInstanceOf(ProtocolException.class)
        .hasMessageNotContaining(KEY);
  }
}
