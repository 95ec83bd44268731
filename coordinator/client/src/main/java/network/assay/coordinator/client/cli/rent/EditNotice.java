package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.internal.UploadedFile;
import network.assay.contracts.support.PrintableText;

/**
 * Says which edits an agent up to release 0.6.0 would not copy into a volume. Such an agent keeps
 * no record of uploads, so the orders folder has one for as long as such agents are on offer.
 *
 * @param record the files as they were when such an agent was first seen
 * @param folders the writable local folders, by their name for a person
 */
record EditNotice(Path record, Map<String, Path> folders) {
  private static final int LISTED_MAX = 10;

  void say(boolean hasEarlierAgents, Consumer<String> say) throws IOException {
    if (!hasEarlierAgents) {
      Files.deleteIfExists(record);
      return;
    }
    Map<String, UploadedFile> now = new TreeMap<>();
    for (var folder : folders.entrySet()) {
      UploadedFile.allIn(folder.getValue())
          .forEach((path, file) -> now.put(folder.getKey() + "/" + path, file));
    }
    Optional<Map<String, UploadedFile>> earlier = UploadedFile.read(record);
    if (earlier.isEmpty()) {
      UploadedFile.write(record, now);
      say.accept(
          warning(
              "no edit in "
                  + String.join(", ", folders.keySet())
                  + " arrives, if the volume has that folder"));
      return;
    }
    now.entrySet().removeAll(earlier.get().entrySet());
    if (!now.isEmpty()) {
      String listed = now.keySet().stream().limit(LISTED_MAX).collect(Collectors.joining(", "));
      String more = now.size() > LISTED_MAX ? " and " + (now.size() - LISTED_MAX) + " more" : "";
      say.accept(warning("these edits do not arrive: " + PrintableText.of(listed, "?") + more));
    }
  }

  private static String warning(String loss) {
    return "Warning: some providers' agents cannot copy edits into a volume. With one of them, %s. Mount code with :ro, or copy it with scp."
        .formatted(loss);
  }
}
