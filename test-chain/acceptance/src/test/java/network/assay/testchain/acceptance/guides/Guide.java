package network.assay.testchain.acceptance.guides;

import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import network.assay.testchain.devnet.AssayHome;

/** The shell commands of one guide, by section. */
public final class Guide {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  private final String name;
  private final Map<String, List<String>> sections = new LinkedHashMap<>();
  private final Set<String> taken = ConcurrentHashMap.newKeySet();

  public Guide(String name) throws IOException {
    this.name = name;
    String text = Files.readString(AssayHome.find().resolve("docs/" + name + ".md"));
    for (String section : text.replace("\\\n", "").split("(?m)^## ", -1)) {
      List<String> lines =
          BLOCK.matcher(section).results().flatMap(block -> block.group(1).lines()).toList();
      if (!lines.isEmpty()) {
        sections.put(section.lines().findFirst().orElseThrow(), lines);
      }
    }
  }

  /** The lines of a section, which then counts as run. */
  public List<String> take(String heading) {
    taken.add(heading);
    return Objects.requireNonNull(
        sections.get(heading), () -> name + ".md has no commands under \"" + heading + "\"");
  }

  /** The commands of the numbered steps, which lead from nothing to the first result. */
  List<String> steps() {
    return sections.entrySet().stream()
        .filter(section -> section.getKey().matches("[0-9]+\\. .*"))
        .flatMap(section -> section.getValue().stream())
        .filter(line -> !line.startsWith("export "))
        .toList();
  }

  /** The headings of the sections whose commands were not run. */
  public List<String> notRun() {
    return sections.keySet().stream().filter(heading -> !taken.contains(heading)).toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
