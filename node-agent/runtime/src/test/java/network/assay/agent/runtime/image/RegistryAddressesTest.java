package network.assay.agent.runtime.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A decision on address literals: nothing is looked up or contacted. */
class RegistryAddressesTest {
  @ParameterizedTest
  @CsvSource({
    "1.2.3.4 2a00::1, true, true",
    "127.0.0.1, true, false",
    "::1, true, false",
    "10.0.0.5, true, false",
    "100.64.0.1, true, false",
    "fd00::1, true, false",
    "1.2.3.4 192.168.0.1, true, false",
    "169.254.1.1, false, false",
    "::ffff:169.254.1.1, false, false",
    "fe80::1, false, false",
    "1.2.3.4 169.254.1.1, false, false"
  })
  void aPublicRegistryLeadsOnlyToPublicHostsAndNoneToLinkLocalOnes(
      String literals, boolean allowed, boolean allowedFromPublic) {
    List<InetAddress> host = Stream.of(literals.split(" ")).map(InetAddress::ofLiteral).toList();
    assertThat(Registry.mayContact(host, false)).isEqualTo(allowed);
    assertThat(Registry.mayContact(host, true)).isEqualTo(allowedFromPublic);
  }
}
