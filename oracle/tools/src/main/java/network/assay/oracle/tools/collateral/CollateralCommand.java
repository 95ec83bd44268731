package network.assay.oracle.tools.collateral;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import network.assay.oracle.collateral.CollateralBundle;
import network.assay.oracle.collateral.CollateralCache;
import network.assay.oracle.collateral.CollateralFiles;
import network.assay.oracle.collateral.CollateralItem;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code assay attest collateral fetch|import|export|list}. */
@Command(
    name = "collateral",
    description = "Manage the cache of vendor collateral for offline verification.",
    subcommands = FetchCommand.class)
public final class CollateralCommand {
  /** Imports collateral. All files are checked first, so an invalid file changes nothing. */
  @Command(
      name = "import",
      description = {
        "Add bundles, files or folders to the cache.",
        "A bundle's hashes and size limits are checked before anything is stored. Vendor "
            + "signatures are checked each time an item is used."
      },
      exitCodeListHeading = "%nExit codes:%n",
      exitCodeList = {
        "0:All items are in the cache.",
        "3:A file is invalid. Nothing was imported."
      })
  int importFiles(
      @Mixin CacheOptions options,
      @Parameters(paramLabel = "PATH", arity = "1..*", description = "Bundles, files or folders.")
          List<Path> paths) {
    Instant now = Instant.now();
    return options.withCache(cache -> {
      List<CollateralItem> items = new ArrayList<>();
      List<String> notes = new ArrayList<>();
      for (Path path : paths) {
        CollateralFiles.Read read = CollateralFiles.read(path, now);
        items.addAll(read.items());
        read.leftOut().forEach(why -> notes.add("left out: " + why));
      }
      options.print(items.stream().map(item -> cache.put(item, now)).toList(), notes, now);
      return CacheOptions.DONE;
    });
  }

  @Command(name = "export", description = "Write the cache to one bundle for an offline verifier.")
  int export(
      @Mixin CacheOptions options,
      @Option(
              names = "--out",
              paramLabel = "FILE",
              required = true,
              description = "The bundle to write.")
          Path out,
      @Option(
              names = "--at",
              paramLabel = "UNIX_SECONDS",
              description = "Export only items that are valid at this time. Default: all items.")
          @Nullable Long at) {
    return options.withCache(cache -> {
      List<CollateralCache.Entry> chosen =
          cache.list().stream()
              .filter(entry -> at == null || entry.validity().covers(timeOrNow(at)))
              .toList();
      CollateralBundle.write(
          out.toAbsolutePath(),
          chosen.stream().flatMap(entry -> cache.read(entry).stream()).toList());
      options.print(chosen, List.of("wrote " + out), timeOrNow(at));
      return CacheOptions.DONE;
    });
  }

  @Command(name = "list", description = "List the cached collateral and its validity.")
  int list(
      @Mixin CacheOptions options,
      @Option(
              names = "--at",
              paramLabel = "UNIX_SECONDS",
              description = "Show the validity at this time. Default: now.")
          @Nullable Long at) {
    return options.withCache(cache -> {
      options.print(cache.list(), List.of(), timeOrNow(at));
      return CacheOptions.DONE;
    });
  }

  private static Instant timeOrNow(@Nullable Long seconds) {
    return seconds == null ? Instant.now() : Instant.ofEpochSecond(seconds);
  }
}
