package network.assay.coordinator.app.services;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.service.ConfigProblem;

/** The wallets and host names that the operator does not serve. */
record BlockList(Set<String> entries) {
  static final BlockList NONE = new BlockList(Set.of());

  private static final long FILE_BYTES_MAX = 4 << 20;

  /** Reads one wallet, host name or URL from each line. A missing file blocks nothing. */
  static BlockList read(Path file) {
    try {
      if (!Files.exists(file)) {
        return NONE;
      }
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new ConfigProblem(file + " is larger than " + FILE_BYTES_MAX + " bytes.");
      }
      return parse(SavedText.decode(Files.readAllBytes(file), file.toString()).text());
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  static BlockList parse(String text) {
    return new BlockList(
        text.lines()
            .map(line -> line.replaceFirst("#.*", "").strip().toLowerCase(Locale.ROOT))
            .filter(line -> !line.isEmpty())
            .map(BlockList::entry)
            .collect(Collectors.toUnmodifiableSet()));
  }

  private static String entry(String line) {
    String entry = line.replaceFirst("^https?://", "").replaceFirst("[:/].*", "");
    if (!entry.matches("0x[0-9a-f]{40}") && !ServiceTerms.isDomain(entry)) {
      throw new ConfigProblem(
          "The block list takes wallets and host names, but has \"%.80s\".".formatted(line));
    }
    return entry;
  }

  boolean blocks(Address wallet, String host, List<String> domains) {
    return entries.contains(wallet.hex().toLowerCase(Locale.ROOT))
        || entries.contains(host)
        || domains.stream().anyMatch(entries::contains);
  }

  @Override
  public String toString() {
    return entries.size() + " entries";
  }
}
