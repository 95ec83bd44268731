package network.assay.oracle.inference.catalog;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/** Finds the registry's entries in contract state alone, so the network's age does not matter. */
public final class StoredEntries {
  private record Family(Address registrar, Bytes32 id) {}

  private StoredEntries() {}

  /**
   * Every version of the built-in models, and of each model or program with a manifest. The
   * registry has no list of its families, so any other entry is only in its logs.
   */
  public static List<ModelCalls.Entry> read(AssayContracts contracts, List<String> builtInNames) {
    ModelCalls registry = contracts.models();
    Address governor = registry.governor();
    Set<Family> families = new LinkedHashSet<>();
    builtInNames.forEach(name -> families.add(new Family(governor, Keccak.hashUtf8(name))));
    boolean hasCatalog = contracts.deployment().find(CatalogCalls.CONTRACT).isPresent();
    long count = hasCatalog ? contracts.catalog().count() : 0;
    for (long index = 0; index < count; index++) {
      CatalogCalls.Entry published = contracts.catalog().entry(index);
      registry
          .find(published.registrar(), published.id())
          .ifPresent(entry -> families.add(new Family(entry.registrar(), entry.terms().family())));
    }
    return families.stream()
        .flatMap(family -> registry.versions(family.registrar(), family.id()).stream())
        .toList();
  }
}
