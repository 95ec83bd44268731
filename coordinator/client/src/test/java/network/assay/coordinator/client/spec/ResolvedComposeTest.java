package network.assay.coordinator.client.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.coordinator.client.spec.internal.ServiceGroup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compose files that the real Docker Compose resolves. It is installed if it is missing. */
@Tag("deep")
@Timeout(900)
class ResolvedComposeTest {
  private static final Map<String, String> SHELL =
      Map.of("TOKEN", "s3cret", "TAG", "7", "UNUSED", "1", "ASSAY_KEY", "s3cret");

  @TempDir private Path folder;

  private Path write(String name, String text) throws IOException {
    Path file = folder.resolve("project").resolve(name);
    Files.createDirectories(folder.resolve("project"));
    return Files.writeString(file, text);
  }

  private static ContainerSetup setup(JobFile file) {
    assertThat(file.problems()).isEmpty();
    return ServiceGroup.of(file.services()).setup();
  }

  private JobFile read(String services, Path... overrides) throws IOException {
    return JobFile.read(
        write("compose.yaml", "services:\n" + services.indent(2)),
        new ComposeOptions(
            List.of(overrides),
            List.of(),
            List.of(),
            false,
            SHELL,
            path -> path.endsWith("wallet"),
            _ -> {}));
  }

  @Test
  void valuesAreSealedAndNamesAreListed() throws IOException {
    write(".env", "WORD='s3cret$x'");
    JobFile file =
        read("a: {image: 'a:${TAG}', environment: [TOKEN, UNSET], command: [echo, $WORD]}");

    assertThat(setup(file).optionsOf("a").env()).isEqualTo(Map.of("TOKEN", "s3cret"));
    assertThat(setup(file).optionsOf("a").argv()).containsExactly("echo", "s3cret$x");
    assertThat(ServiceGroup.of(file.services()).sealed()).isTrue();
    assertThat(file.spec() + " " + file.notes())
        .contains("a:7", "sent: TAG, TOKEN.", "public: TAG (a.image).")
        .doesNotContain("s3cret");
  }

  @Test
  void mergedFilesKeepTheOrderOfServices() throws IOException {
    write("base.yaml", "services: {base: {image: a, user: '5'}}");
    write("part.yaml", "services: {part: {image: a, environment: [TOKEN]}}");
    JobFile file =
        read(
            "z: {extends: {file: base.yaml, service: base}}\na: {image: a}",
            write("more.yaml", "include: [part.yaml]\nservices: {a: {command: [go]}}"));

    assertThat(setup(file).name()).isEqualTo("z");
    assertThat(setup(file).optionsOf("z").user()).isEqualTo("5");
    assertThat(setup(file).services().getFirst().argv()).containsExactly("go");
    assertThat(file.notes().toString()).contains("sent: TOKEN.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          environment: [ASSAY_KEY]  | wallet's key
          command: [$ASSAY_KEY]     | wallet's key
          env_file: indirect        | wallet's key
          environment: ["${N:-TOKEN}"] | cannot be computed
          env_file: wallet          | holds your keys
          env_file: ../outside      | --allow-outside
          env_file: broken          | check its syntax
          user: $TAG, pid: host     | service a, pid, line 2
          """)
  void refusalsShowNoSecret(String setting, String message) throws IOException {
    write("indirect", "A=${ASSAY_KEY}");
    write("wallet", "A=s3cret");
    write("../outside", "A=s3cret");
    write("broken", "A=\"s3cret");
    assertThat(read("a: {image: a, " + setting + "}").problems().toString())
        .contains(message)
        .doesNotContain("s3cret");
  }

  @Test
  void variablesAreFollowedThroughEnvFiles() throws IOException {
    write(".env", "# $UNUSED\nA=\"x\n#${TOKEN}\"\nB=$TAG\nC=${B}");
    JobFile file = read("a: {image: 'a:$C', command: [$A, $MISSING]}");
    assertThat(file.notes().toString())
        .contains("sent: TAG, TOKEN.", "TAG (a.image)", "empty: MISSING.");
  }

  @Test
  void aRefusalOfComposeGetsItsRemedy() {
    assertThatThrownBy(() -> setup(read("a: {image: a, volumes: ['${DATA}:/db']}")))
        .hasMessageContaining("not set: DATA");
    assertThatThrownBy(() -> setup(read("a: {image: 'a:$TAG', volumes: ['b/c:/db']}")))
        .hasMessageContaining("with ./");
  }

  @Test
  void aMountUnderAnUnsetVariableNamesIt() throws IOException {
    assertThat(read("a: {image: a, volumes: ['${DATA_FOLDER}/db:/db']}").problems().toString())
        .contains("DATA_FOLDER")
        .doesNotContain("--allow-outside");
  }
}
