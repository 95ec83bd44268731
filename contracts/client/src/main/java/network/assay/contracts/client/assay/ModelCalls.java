package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.ModelRegistryAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/** Calls the ModelRegistry, in which any account (a registrar) can list models by id. */
public final class ModelCalls {
  private static final int PROFILE_BYTES_MAX = 32;

  private final RpcEndpoints rpc;
  private final ContractReader reader;
  private final Deployment at;
  private final Address registry;

  ModelCalls(RpcEndpoints rpc, ContractReader reader, Deployment at) {
    this.rpc = rpc;
    this.reader = reader;
    this.at = at;
    this.registry = at.place("ModelRegistry");
  }

  /** The fields that a registrar submits for a model, from which its id is derived. */
  public record Terms(
      Bytes32 family,
      Bytes32 weightsHash,
      Bytes32 tokenizerHash,
      String profile,
      long bandPpb,
      int margin) {
    public Bytes32 id() {
      return Keccak.hash(
          "assay/model/v1".getBytes(StandardCharsets.UTF_8),
          weightsHash.toArray(),
          tokenizerHash.toArray(),
          profile.getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * A registry entry. It is immutable, except that it can be revoked.
   *
   * @param bondUntil the chain time until which the deposit is held; 0 for the governor's entries
   */
  public record Entry(
      Address registrar, Bytes32 id, long version, Terms terms, long bondUntil, boolean revoked) {}

  /** Converts a relative L2 distance to the registry's unit, parts per billion. */
  public static long ppb(double distance) {
    return Math.round(distance * 1e9);
  }

  /** Returns the account whose entries form the network's official model list. */
  public Address governor() {
    return reader.read(registry, ModelRegistryAbi.governor());
  }

  /** Returns the deposit that a registrar other than the governor pays for each entry. */
  public BigInteger bond() {
    return reader.read(registry, ModelRegistryAbi.bond());
  }

  /** Returns the registrar's entry for the model id, or empty if there is none. */
  public Optional<Entry> find(Address registrar, Bytes32 id) {
    Structs.ModelRegistryModel m;
    try {
      m = reader.read("model " + id, registry, ModelRegistryAbi.modelOf(registrar, id));
    } catch (RpcException.ErrorAnswer unknown) {
      if (unknown.isRevert()) {
        return Optional.empty();
      }
      throw unknown;
    }
    String profile = m.profile().substring(0, Math.min(PROFILE_BYTES_MAX, m.profile().length()));
    Terms terms =
        new Terms(m.family(), m.weightsHash(), m.tokenizerHash(), profile, m.bandPpb(), m.margin());
    return Optional.of(new Entry(registrar, id, m.version(), terms, m.bondUntil(), m.revoked()));
  }

  /** Returns the entries of all registrars, oldest first. */
  public List<Entry> all() {
    return entries(rpc.logs().all(registrations(), at.deployBlock()));
  }

  /** Like {@link #all}, but returns empty if reading the logs would take too many requests. */
  public Optional<List<Entry>> allIfAffordable() {
    return allIfAffordable(List.of(), at.deployBlock());
  }

  /**
   * Like {@link #allIfAffordable()}, but reads logs only from {@code fromBlock} onward. The caller
   * supplies the older logs in {@code earlier}.
   */
  public Optional<List<Entry>> allIfAffordable(List<ChainLog> earlier, long fromBlock) {
    return rpc.logs()
        .allIfAffordable(registrations(), fromBlock)
        .map(later -> entries(Stream.concat(earlier.stream(), later.stream()).toList()));
  }

  /** Returns all versions of a registrar's model family, oldest first, without reading logs. */
  public List<Entry> versions(Address registrar, Bytes32 family) {
    return LongStream.rangeClosed(
            1, reader.read(registry, ModelRegistryAbi.versionsOf(registrar, family)))
        .mapToObj(n -> reader.read(registry, ModelRegistryAbi.versionAt(registrar, family, n)))
        .flatMap(id -> find(registrar, id).stream())
        .toList();
  }

  private LogFilter registrations() {
    return LogFilter.of(List.of(registry)).events(ModelRegistryAbi.ModelRegistered.TYPE);
  }

  private List<Entry> entries(List<ChainLog> logs) {
    return logs.stream()
        .flatMap(log -> log.decode(ModelRegistryAbi.ModelRegistered.TYPE).stream())
        .map(event -> Map.entry(event.registrar(), event.id()))
        .distinct()
        .flatMap(key -> find(key.getKey(), key.getValue()).stream())
        .toList();
  }

  /** Registers a model's next version. Every sender except the governor pays a deposit. */
  public TxIntent register(String id, Terms terms) {
    return TxIntent.call(
        id,
        registry,
        ModelRegistryAbi.register(
                terms.family(),
                terms.weightsHash(),
                terms.tokenizerHash(),
                terms.profile(),
                terms.bandPpb(),
                terms.margin())
            .data());
  }

  /**
   * Returns the chain time, inclusive, until which the deployer may call {@link #registerFirst}.
   * The call reverts on older registries, which lack this function.
   */
  public long foundingEndsAtS() {
    return reader.read(registry, ModelRegistryAbi.foundingEndsAt());
  }

  /** Adds a model to the network's official list. Only the deployer may send it. */
  public TxIntent registerFirst(String id, Terms terms) {
    return TxIntent.call(
        id,
        registry,
        ModelRegistryAbi.registerFirst(
                terms.family(),
                terms.weightsHash(),
                terms.tokenizerHash(),
                terms.profile(),
                terms.bandPpb(),
                terms.margin())
            .data());
  }
}
