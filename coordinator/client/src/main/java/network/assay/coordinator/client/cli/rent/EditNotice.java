package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.support.PrintableText;
import network.assay.contracts.support.UploadedFile;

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
    }
    // The record may be younger than the volume's files, so an empty list proves nothing.
    now.entrySet().removeAll(earlier.orElse(Map.copyOf(now)).entrySet());
    say.accept(
        "Warning: some providers' agents cannot copy edits into a volume that already has %s.%s Mount code with :ro, or copy it with scp."
            .formatted(String.join(", ", folders.keySet()), listed(now.keySet())));
  }

  private static String listed(Set<String> edited) {
    if (edited.isEmpty()) {
      return "";
    }
    String names = edited.stream().limit(LISTED_MAX).collect(Collectors.joining(", "));
    String more =
        edited.size() > LISTED_MAX ? " and " + (edited.size() - LISTED_MAX) + " more" : "";
    return " With one of them, these edits do not arrive: %s%s."
        .formatted(PrintableText.of(names, "?"), more);
  }
}
