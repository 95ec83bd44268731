package network.assay.coordinator.client.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.coordinator.client.cli.rent.MachineOptions;
import network.assay.coordinator.client.service.internal.Definition;
import network.assay.coordinator.client.service.internal.Revision;
import org.junit.jupiter.api.Test;

class ServiceCommandLineTest {
  private static final Definition SETTINGS =
      new Definition(
          1,
          URI.create("http://127.0.0.1"),
          Address.ZERO,
          "r",
          1,
          BigInteger.TEN,
          BigInteger.ONE,
          600,
          60,
          false,
          Map.of("--budget", List.of("10")));

  private static ServiceCommandLine line(String words, String file) {
    var parsed = CommandLines.of(new ServeOptions()).parseArgs(words.split(" "));
    var target =
        new MachineOptions.Target(Optional.of(file).filter(name -> !name.isEmpty()), List.of());
    return new ServiceCommandLine(ServeOptions.givenIn(parsed), target);
  }

  @Test
  void anUpdateKeepsWhatItDoesNotName() {
    var first =
        line("--image=a --public --volume=v --env=A=1,2 --env=B=@x --gpu=h100,a100 --max=1/h", "");

    var merged = line("--image=b", "").over(SETTINGS, first.toArguments());

    assertThat(merged.options())
        .containsEntry("--image", List.of("b"))
        .containsEntry("--env", List.of("A=1,2", "B=@x"))
        .containsEntry("--gpu", List.of("h100,a100"))
        .containsEntry("--budget", List.of("10"));
    assertThat(ServeOptions.parse(merged.options()).isPublic()).isTrue();
    assertThat(ServeOptions.parse(merged.options()).machine().volume()).isEqualTo("v");
    var closed = line("--public=false", "").over(SETTINGS, merged.toArguments());
    assertThat(ServeOptions.parse(closed.options()).isPublic()).isFalse();
  }

  @Test
  void filesAreReadAgainOnlyInTheirFolder() {
    var earlier =
        new Revision.Arguments("/elsewhere", Map.of(), Optional.of("compose.yaml"), List.of());

    assertThat(line("--budget=20 --replicas=2", "").over(SETTINGS, earlier).settings()).hasSize(2);
    assertThat(line("--cpu=2", "other.yaml").over(SETTINGS, earlier).target().file())
        .contains("other.yaml");
    assertThatThrownBy(() -> line("--cpu=2", "").over(SETTINGS, earlier))
        .hasMessageContaining("/elsewhere");
  }

  @Test
  void aFullCommandLineCannotLoseAnOptionSilently() {
    var earlier = line("--image=a --volume=v", "").toArguments();

    line("--image=b --volume=w --budget=1", "").requireAllOf(SETTINGS, earlier);
    assertThatThrownBy(() -> line("--image=b --budget=1", "").requireAllOf(SETTINGS, earlier))
        .hasMessageContaining("also has --volume");
  }

  @Test
  void aVolumeAndNoVolumeReplaceEachOther() {
    var with = line("--image=a --volume=v --volume-size=1Gi", "").toArguments();
    var without = line("--no-volume", "").over(SETTINGS, with);

    assertThat(ServeOptions.parse(without.options()).wantsNoVolume()).isTrue();
    assertThat(without.options()).doesNotContainKey("--volume-size");
    assertThat(line("--volume=w", "").over(SETTINGS, without.toArguments()).options())
        .doesNotContainKey("--no-volume");
  }

  @Test
  void twoCopiesNeverShareAVolume() {
    var options = ServeOptions.parse(line("--replicas=2 --volume=v", "").options());

    assertThatThrownBy(options::replicas)
        .hasMessageContaining("Only one machine can write a volume");
  }
}
