package network.assay.contracts.protocol.rewards;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.program.FileRef;

/**
 * A budget for a class of devices, or for those that keep one file.
 *
 * @param budget token base units, after the fee
 * @param providers who may earn from it; empty for every provider. A {@link #file} takes the first
 *     three entries.
 */
public record Sponsorship(
    long id,
    Address sponsor,
    String className,
    BigInteger budget,
    long firstWeek,
    int weeks,
    List<Address> providers) {
  /** How many entries of {@code providers} name a file: a marker, and then its root and size. */
  public static final int FILE_ENTRIES = 3;

  public static final long FILE_BYTES_MAX = 4L << 30;

  /** No key has this address. */
  private static final Address FILE_MARKER = Address.of("assay/stored-file/v1".getBytes(UTF_8));

  public Sponsorship {
    providers = List.copyOf(providers);
  }

  /** The list of providers that names a file. The deployed pools have no other field for it. */
  public static List<Address> naming(FileRef file, List<Address> providers) {
    ByteReader name = new ByteReader(Bytes.start().raw(file.root()).u64(file.bytes()).toArray());
    return Stream.concat(Stream.of(FILE_MARKER, name.address(), name.address()), providers.stream())
        .toList();
  }

  /** The file whose holders this sponsorship pays. */
  public Optional<FileRef> file() {
    if (providers.size() < FILE_ENTRIES || !providers.getFirst().equals(FILE_MARKER)) {
      return Optional.empty();
    }
    ByteReader name =
        new ByteReader(Bytes.start().raw(providers.get(1)).raw(providers.get(2)).toArray());
    Bytes32 root = name.bytes32();
    long bytes = name.u64();
    return bytes > 0 && bytes <= FILE_BYTES_MAX
        ? Optional.of(new FileRef(bytes, root))
        : Optional.empty();
  }

  /** The providers without the entries that name a file. */
  public List<Address> namedProviders() {
    return providers.subList(file().isPresent() ? FILE_ENTRIES : 0, providers.size());
  }

  public boolean admits(Address provider) {
    List<Address> named = namedProviders();
    return named.isEmpty() || named.contains(provider);
  }

  /** An equal part of the rest for each remaining week, and all of the rest after the last. */
  BigInteger allowance(long week, BigInteger spent) {
    long weeksLeft = Math.max(1, firstWeek + weeks - week);
    return week < firstWeek
        ? BigInteger.ZERO
        : budget.subtract(spent).divide(BigInteger.valueOf(weeksLeft));
  }
}
