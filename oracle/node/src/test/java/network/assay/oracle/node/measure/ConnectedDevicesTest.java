package network.assay.oracle.node.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectedDevicesTest {
  @ParameterizedTest
  @CsvSource({
    "2001:db8:1::1, 2001:db8:ffff::1, true",
    "2001:db8::1, 2001:dbf:1::1, true",
    "2001:db8::1, 2001:dc0::1, false",
    "192.0.2.1, 192.0.2.254, true",
    "192.0.2.1, 192.0.3.1, false"
  })
  void thePrefixesOfOneAllocationAreOneSubnet(String one, String other, boolean isSame) {
    long subnet = ConnectedDevices.subnetOf(InetAddress.ofLiteral(one));

    assertThat(subnet == ConnectedDevices.subnetOf(InetAddress.ofLiteral(other))).isEqualTo(isSame);
  }

  @Test
  void oneCustomerCannotUseUpTheConnectionsOfItsNeighbours() {
    InetAddress customer = InetAddress.ofLiteral("2001:db8:1::1");

    assertThat(ConnectedDevices.isSameSite(customer, InetAddress.ofLiteral("2001:db8:1:2::1")))
        .isTrue();
    assertThat(ConnectedDevices.isSameSite(customer, InetAddress.ofLiteral("2001:db8:2::1")))
        .isFalse();
  }
}
