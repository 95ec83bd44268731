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

  @Test
  void aSetupWithoutOptionsKeepsItsReleasedForm() {
    assertThat(json()).endsWith("\"snapshotS\":300}").doesNotContain("options");
    assertThat(SETUP.toString()).endsWith("readOnly=false]], 1 services]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "run"          | "hunter2\\u0000"          | command
          "KEY"          | "hunter2=*"               | environment
          1000           | --hunter2                 | user
          1000           | 70000                     | user
          /scratch       | /proc/hunter2             | tmpfs
          /scratch       | /srv                      | each path once
          size=1m        | size=1m,hunter2           | tmpfs
          "shmBytes":0   | "shmBytes":-1             | shm_size
          nofile         | host                      | ulimits
          "soft":1       | "soft":-1                 | ulimits
          alias          | hunter2 b                 | host names
          "service":"db" | "service":"web"           | depends_on
          {"web":        | {"db":                    | depends_on
          {"web":        | {"other":                 | options only for
          CMD            | hunter2                   | healthcheck
          "NO"           | null                      | setup
          """)
  void hostileOptionsAreRefusedWithoutTheirValues(String good, String bad, String cause) {
    String options =
        """
        "options":{"web":{"argv":["run"], "env":{"KEY":"hunter2"}, "user":"1000",
          "tmpfs":[{"target":"/scratch","options":["size=1m"]}], "shmBytes":0,
          "ulimits":[{"name":"nofile","soft":1,"hard":2}], "readOnly":true, "hosts":["alias"],
          "dependsOn":[{"service":"db","condition":"HEALTHY","required":true}],
          "health":{"test":["CMD","hunter2"], "intervalMs":0, "timeoutMs":0, "startPeriodMs":0,
            "startIntervalMs":0, "retries":0}, "restart":"NO", "restartsMax":0, "noCopy": []}},
        """;
    String valid = "{" + options + json().substring(1);
    assertThat(parse(valid).options()).containsOnlyKeys("web");
    assertThatThrownBy(() -> parse(valid.replace(good, bad)))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("hunter2");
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
