package network.assay.testchain.bench.cheats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.StrategyNames;
import network.assay.testchain.devnet.AssayHome;
import org.junit.jupiter.api.Test;

/** Holds docs/trust/THREATS.md to the tests and to the benchmark. */
class ThreatsPageTest {
  private static final Path ROOT = AssayHome.find();
  private static final Pattern TEST = Pattern.compile("`(\\w+Test|\\w+\\.t\\.sol)(?:#(\\w+))?`");

  @Test
  void everyNamedTestExists() throws IOException {
    String defences = read(ROOT.resolve("docs/design/evidence/DEFENCES.md"));
    List<MatchResult> named = TEST.matcher(page() + defences).results().toList();
    List<Path> files = sources();

    assertThat(named).hasSizeGreaterThan(50);
    assertThat(named.stream().filter(test -> !exists(test, files)).map(MatchResult::group))
        .isEmpty();
  }

  @Test
  void everyKnownLimitHasARow() {
    assertThat(Limit.values())
        .allSatisfy(limit -> assertThat(page()).contains("\n| " + StrategyNames.of(limit) + " |"));
  }

  private static boolean exists(MatchResult test, List<Path> files) {
    String name = test.group(1).endsWith(".sol") ? test.group(1) : test.group(1) + ".java";
    return files.stream()
        .filter(file -> file.endsWith(name))
        .anyMatch(file -> test.group(2) == null || read(file).contains(" " + test.group(2) + "("));
  }

  private static List<Path> sources() throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            String name = ROOT.relativize(folder).getFileName().toString();
            boolean generated =
                name.startsWith(".") || Set.of("node_modules", "target", "out").contains(name);
            return generated ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.add(file);
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }

  private static String page() {
    return read(ROOT.resolve("docs/trust/THREATS.md"));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
