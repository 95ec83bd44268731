package network.assay.contracts.service.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.catalina.util.NetMask;
import org.junit.jupiter.api.Test;

/**
 * Nobody gets another's share of questions, or one without end, by what he writes into a header.
 */
class ClientAddressResolverTest {
  private static final String PROXY = "10.0.0.7";
  private static final List<String> NONE = List.of();

  private final ClientAddressResolver clients =
      new ClientAddressResolver(Stream.of("10.0.0.0/8", "2001:db8::1").map(NetMask::new).toList());

  private String plain(String connected, String... lines) {
    return clients.of(connected, List.of(lines), NONE);
  }

  private String standard(String... lines) {
    return clients.of(PROXY, NONE, List.of(lines));
  }

  @Test
  void whoComesByHimselfIsWhoHeIsWhateverHeSays() {
    assertThat(plain("203.0.113.5", "198.51.100.1")).isEqualTo("203.0.113.5");
    assertThat(clients.of("203.0.113.5", NONE, List.of("for=198.51.100.1")))
        .isEqualTo("203.0.113.5");
    assertThat(new ClientAddressResolver(List.of()).of(PROXY, List.of("198.51.100.1"), NONE))
        .isEqualTo(PROXY);
  }

  @Test
  void aTrustedProxyNamesHisClientBehindWhateverThatOneWrote() {
    assertThat(plain(PROXY)).isEqualTo(PROXY);
    assertThat(plain(PROXY, "198.51.100.1")).isEqualTo("198.51.100.1");
    assertThat(plain(PROXY, "1.1.1.1, 10.9.9.9, 198.51.100.1")).isEqualTo("198.51.100.1");
    assertThat(plain(PROXY, "1.1.1.1", "198.51.100.1")).isEqualTo("198.51.100.1");
    assertThat(plain(PROXY, "1.1.1.1, 198.51.100.1, 10.0.0.8")).isEqualTo("198.51.100.1");
    assertThat(plain("2001:db8::1", "[2001:db8::99]:4711")).isEqualTo("2001:db8:0:0:0:0:0:99");
    assertThat(plain(PROXY, "198.51.100.1:4711")).isEqualTo("198.51.100.1");
  }

  @Test
  void theStandardsHeaderSaysTheSame() {
    assertThat(standard("for=198.51.100.1;proto=https;by=10.0.0.7")).isEqualTo("198.51.100.1");
    assertThat(standard("for=\"1.1.1.1, For=\"[2001:db8::99]:4711\";proto=https"))
        .isEqualTo("2001:db8:0:0:0:0:0:99");
    assertThat(standard("proto=https")).isEqualTo(PROXY);
  }

  @Test
  void whatNamesNobodyIsTheProxysOwn() {
    for (String nobody : List.of("unknown", "_hidden", "localhost", "", "1.1.1.1,", "300.1.1.1")) {
      assertThat(plain(PROXY, nobody)).as(nobody).isEqualTo(PROXY);
    }
  }

  @Test
  void aHeaderThatTheProxyDidNotWriteWinsNothing() {
    List<String> made = List.of("for=1.1.1.1");
    assertThat(clients.of(PROXY, List.of("198.51.100.1"), made)).isEqualTo(PROXY);
    assertThat(clients.of(PROXY, List.of("198.51.100.1"), List.of("for=198.51.100.1")))
        .isEqualTo("198.51.100.1");
  }
}
