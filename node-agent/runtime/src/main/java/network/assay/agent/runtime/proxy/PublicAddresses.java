package network.assay.agent.runtime.proxy;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Which addresses belong to the public internet: all but those of IANA's registries of
 * special-purpose addresses (RFC 6890 and what followed). What embeds another address (6to4,
 * Teredo, NAT64) is not public either.
 */
public final class PublicAddresses {
  /** A network: its first bytes and how many bits of them count. */
  @SuppressWarnings("ArrayRecordComponent") // constants, never compared
  private record Block(byte[] first, int bits) {
    static Block of(int bits, int... first) {
      byte[] bytes = new byte[first.length];
      for (int i = 0; i < first.length; i++) {
        bytes[i] = (byte) first[i];
      }
      return new Block(bytes, bits);
    }

    String toV4() {
      return IntStream.range(0, 4)
          .mapToObj(i -> Integer.toString(i < first.length ? first[i] & 0xff : 0))
          .collect(Collectors.joining(".", "", "/" + bits));
    }

    boolean has(byte[] address) {
      for (int bit = 0; bit < bits; bit++) {
        int mask = 0x80 >> (bit % 8);
        if ((first[bit / 8] & mask) != (address[bit / 8] & mask)) {
          return false;
        }
      }
      return true;
    }
  }

  private static final List<Block> SPECIAL_V4 =
      List.of(
          Block.of(8, 0),
          Block.of(8, 10),
          Block.of(10, 100, 64),
          Block.of(8, 127),
          Block.of(32, 168, 63, 129, 16), // Azure's host service, which looks public
          Block.of(16, 169, 254),
          Block.of(12, 172, 16),
          Block.of(24, 192, 0, 0),
          Block.of(24, 192, 0, 2),
          Block.of(24, 192, 88, 99),
          Block.of(16, 192, 168),
          Block.of(15, 198, 18),
          Block.of(24, 198, 51, 100),
          Block.of(24, 203, 0, 113),
          Block.of(3, 224));

  private static final Block GLOBAL_V6 = Block.of(3, 0x20);
  private static final List<Block> SPECIAL_V6 =
      List.of(
          Block.of(23, 0x20, 0x01, 0x00),
          Block.of(32, 0x20, 0x01, 0x0d, 0xb8),
          Block.of(16, 0x20, 0x02),
          Block.of(20, 0x3f, 0xff, 0x00));

  private PublicAddresses() {}

  /** The IPv4 ranges that are not public, such as {@code 10.0.0.0/8}. */
  public static List<String> specialV4() {
    return SPECIAL_V4.stream().map(Block::toV4).toList();
  }

  public static boolean has(InetAddress address) {
    byte[] bytes = address.getAddress();
    return address instanceof Inet4Address
        ? SPECIAL_V4.stream().noneMatch(block -> block.has(bytes))
        : GLOBAL_V6.has(bytes) && SPECIAL_V6.stream().noneMatch(block -> block.has(bytes));
  }
}
