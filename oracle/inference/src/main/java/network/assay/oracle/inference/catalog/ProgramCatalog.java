package network.assay.oracle.inference.catalog;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.ProgramManifest;

/**
 * The programs in the ModelCatalog. As for models, a name means the governor's entry, or else the
 * oldest.
 */
public final class ProgramCatalog {
  private ProgramCatalog() {}

  public static List<ProgramManifest> listed(AssayContracts contracts) {
    if (contracts.deployment().find(CatalogCalls.CONTRACT).isEmpty()) {
      return List.of();
    }
    Address governor = contracts.models().governor();
    return LongStream.range(0, contracts.catalog().count())
        .mapToObj(contracts.catalog()::entry)
        .filter(CatalogCalls.Entry::listed)
        .sorted(Comparator.comparing(entry -> !entry.registrar().equals(governor)))
        .flatMap(entry -> read(entry).stream())
        .distinct()
        .toList();
  }

  static Optional<ProgramManifest> read(CatalogCalls.Entry entry) {
    try {
      return Optional.of(ProgramManifest.parse(entry.manifest()))
          .filter(program -> program.id().equals(entry.id()));
    } catch (ProtocolException _) {
      return Optional.empty();
    }
  }
}
