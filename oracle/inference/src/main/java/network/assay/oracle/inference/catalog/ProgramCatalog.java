package network.assay.oracle.inference.catalog;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.ProgramManifest;

/**
 * The programs in the ModelCatalog. As for models, a name means the governor's entry, or else the
 * oldest.
 */
public final class ProgramCatalog {
  private static final Pattern ID = Pattern.compile("0x\\p{XDigit}{64}");

  private ProgramCatalog() {}

  public static List<ProgramManifest> listed(AssayContracts contracts) {
    List<CatalogCalls.Entry> entries = entries(contracts);
    Set<Bytes32> revoked = revoked(contracts, entries);
    return entries.stream()
        .filter(entry -> entry.listed() && !revoked.contains(entry.id()))
        .flatMap(entry -> read(entry).stream())
        .distinct()
        .toList();
  }

  /** Selects by id or by name. What has the form of an id never matches a name. */
  public static Predicate<ProgramManifest> matching(String nameOrId) {
    return ID.matcher(nameOrId).matches()
        ? program -> program.id().hex().equalsIgnoreCase(nameOrId)
        : program -> program.name().equals(nameOrId);
  }

  /**
   * The ids that the governor has revoked. It reads the chain again only after an entry has
   * changed.
   */
  public static Supplier<Set<Bytes32>> watchRevoked(AssayContracts contracts) {
    return contracts.rpc().watch(ModelCatalog.sources(contracts), () -> revoked(contracts));
  }

  static Set<Bytes32> revoked(AssayContracts contracts) {
    return revoked(contracts, entries(contracts));
  }

  /** Registering a revoked program again changes nothing, unless the governor does it. */
  private static Set<Bytes32> revoked(AssayContracts contracts, List<CatalogCalls.Entry> entries) {
    Set<Bytes32> revoked = new HashSet<>();
    entries.stream().filter(entry -> !entry.listed()).forEach(entry -> revoked.add(entry.id()));
    if (!revoked.isEmpty()) {
      Address governor = contracts.models().governor();
      entries.stream()
          .filter(entry -> entry.listed() && entry.registrar().equals(governor))
          .forEach(entry -> revoked.remove(entry.id()));
    }
    return revoked;
  }

  private static List<CatalogCalls.Entry> entries(AssayContracts contracts) {
    if (contracts.deployment().find(CatalogCalls.CONTRACT).isEmpty()) {
      return List.of();
    }
    Address governor = contracts.models().governor();
    return LongStream.range(0, contracts.catalog().count())
        .mapToObj(contracts.catalog()::entry)
        .sorted(Comparator.comparing(entry -> !entry.registrar().equals(governor)))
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
