package network.assay.contracts.service;

import java.net.Inet6Address;
import java.net.InetAddress;

/**
 * Tells the addresses that anybody can reach from those of a private network or of this machine.
 */
public final class PublicAddresses {
  private PublicAddresses() {}

  /** Source: the IANA registries of special-purpose addresses (RFC 6890 and its updates). */
  public static boolean isPublic(InetAddress address) {
    if (address.isAnyLocalAddress()
        || address.isLoopbackAddress()
        || address.isLinkLocalAddress()
        || address.isSiteLocalAddress()
        || address.isMulticastAddress()) {
      return false;
    }
    byte[] b = address.getAddress();
    int first = b[0] & 0xff;
    int second = b[1] & 0xff;
    if (address instanceof Inet6Address) {
      // Global unicast is 2000::/3; of it not documentation, 6to4 and Teredo, which carry IPv4.
      boolean carries = (first == 0x20 && (second == 0x02 || (second == 0x01 && b[2] == 0)));
      boolean documentation =
          first == 0x20 && second == 0x01 && b[2] == 0x0d && (b[3] & 0xff) == 0xb8;
      return (first & 0xe0) == 0x20 && !carries && !documentation;
    }
    boolean shared = first == 100 && (second & 0xc0) == 64;
    boolean benchmarks = first == 198 && (second & 0xfe) == 18;
    boolean assignments = first == 192 && second == 0;
    boolean documentation =
        (first == 198 && second == 51 && b[2] == 100)
            || (first == 203 && second == 0 && b[2] == 113);
    boolean azureHost = address.getHostAddress().equals("168.63.129.16");
    return !azureHost
        && first != 0
        && first < 224
        && !shared
        && !benchmarks
        && !assignments
        && !documentation;
  }
}
