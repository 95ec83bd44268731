package network.assay.coordinator.client.cli.rent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EditNoticeTest {
  @TempDir Path root;
  private final List<String> said = new ArrayList<>();

  @Test
  void itNamesTheEditsThatAReleasedAgentWouldLeaveOut() throws IOException {
    Path source = Files.createDirectory(root.resolve("src"));
    Files.writeString(source.resolve("train.sh"), "first");
    Files.writeString(source.resolve("same.sh"), "same");
    EditNotice notice = new EditNotice(root.resolve("work.uploads"), Map.of("./src", source));
    notice.say(true, said::add);
    notice.say(true, said::add);
    assertThat(said).hasSize(2).allMatch(line -> line.contains("already has ./src. Mount"));

    Files.writeString(source.resolve("train.sh"), "other");
    Files.writeString(source.resolve(".hidden"), "never sent");
    notice.say(true, said::add);
    assertThat(said.getLast()).contains("these edits do not arrive: ./src/train.sh. Mount");

    notice.say(false, said::add);
    assertThat(said).hasSize(3);
  }
}
