package network.assay.contracts.protocol.telemetry.agreement;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.SignedBatch;

/**
 * A manifest and the ids of the batches that count under it.
 *
 * @param counted ordered by device, slot and digest; both batches of a conflict are included
 * @param measurements those of each list that the manifest names
 */
public record HourInputs(
    Manifest manifest, List<BatchId> counted, List<List<Measurement>> measurements) {
  /**
   * Bounds the memory of {@link #forEachDevice}: about 40 MB if every batch has the largest size.
   */
  private static final int BATCHES_AT_ONCE = 128;

  public HourInputs {
    counted = List.copyOf(counted);
    measurements = List.copyOf(measurements);
  }

  /** An hour without measurements. */
  public HourInputs(Manifest manifest, List<BatchId> counted) {
    this(manifest, counted, List.of());
  }

  /**
   * Fetches a manifest and its lists, and checks every hash and signature.
   *
   * @throws ProtocolException if an input is unavailable or the manifest is invalid
   */
  public static HourInputs load(
      InputSource source,
      Bytes32 manifestHash,
      Eip712Domain domain,
      LongFunction<Committee> committeeOfEpoch) {
    BiPredicate<Bytes32, byte[]> hashes = (hash, bytes) -> Keccak.hash(bytes).equals(hash);
    Manifest manifest =
        Manifest.decode(require(source, "manifest", List.of(manifestHash), hashes).getFirst());
    List<BatchList> lists =
        require(source, "list", manifest.lists(), hashes).stream()
            .map(bytes -> BatchList.decode(bytes, domain))
            .toList();
    List<List<Measurement>> measurements = lists.stream().map(BatchList::measurements).toList();
    return new HourInputs(
        manifest,
        manifest.count(committeeOfEpoch.apply(manifest.epoch()), lists),
        measurements.stream().allMatch(List::isEmpty) ? List.of() : measurements);
  }

  /**
   * Fetches and checks the batches of a few devices at a time, because a whole hour may not fit in
   * memory. Each device is passed once, with all of its batches.
   *
   * @throws ProtocolException if a batch is unavailable
   */
  public void forEachDevice(
      InputSource source, Eip712Domain domain, BiConsumer<Address, List<SignedBatch>> action) {
    for (int from = 0, to; from < counted.size(); from = to) {
      to = Math.min(from + BATCHES_AT_ONCE, counted.size());
      while (to < counted.size() && counted.get(to).device().equals(counted.get(to - 1).device())) {
        to++;
      }
      batches(source, counted.subList(from, to), domain).stream()
          .collect(Collectors.groupingBy(SignedBatch::device))
          .forEach(action);
    }
  }

  private static List<SignedBatch> batches(
      InputSource source, List<BatchId> ids, Eip712Domain domain) {
    List<Bytes32> digests = ids.stream().map(BatchId::digest).toList();
    return require(source, "batch", digests, (hash, bytes) -> isBatch(hash, bytes, domain)).stream()
        .map(SignedBatch::decode)
        .toList();
  }

  private static boolean isBatch(Bytes32 digest, byte[] bytes, Eip712Domain domain) {
    try {
      SignedBatch batch = SignedBatch.decode(bytes);
      return batch.digest(domain).equals(digest) && batch.signedByDevice(domain);
    } catch (ProtocolException _) {
      return false;
    }
  }

  private static List<byte[]> require(
      InputSource source, String kind, List<Bytes32> hashes, BiPredicate<Bytes32, byte[]> valid) {
    Map<Bytes32, byte[]> found = source.fetch(hashes, valid);
    return hashes.stream()
        .map(hash -> {
          byte[] bytes = found.get(hash);
          if (bytes == null) {
            throw new ProtocolException(
                "INPUT_UNAVAILABLE", "the " + kind + " " + hash, "it from no oracle");
          }
          return bytes;
        })
        .toList();
  }
}
