package network.assay.agent.runtime.proxy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.agent.execute.container.NetworkRule;

/**
 * The addresses through which a container reaches allowed hosts. Programs can use the HTTP proxy at
 * {@link #PROXY}. For programs without proxy support, each allowed host name resolves to a loopback
 * address on which the agent listens and forwards.
 */
public record EgressPlan(List<Place> places) {
  static final int PROXY_PORT = 3128;
  private static final String PROXY = "http://127.0.0.1:" + PROXY_PORT;
  private static final Pattern NUMBERS = Pattern.compile("[0-9.]+");

  /**
   * A listener inside the container.
   *
   * @param address its address on the container's loopback interface
   * @param host the listed host to which it forwards
   */
  record Place(String address, String host, int port) {}

  public static EgressPlan of(NetworkRule.Egress rule) {
    Map<String, String> addresses = new LinkedHashMap<>();
    List<Place> places = new ArrayList<>();
    for (String target : rule.targets()) {
      int colon = target.lastIndexOf(':');
      String host = target.substring(0, colon);
      // An IP address cannot be remapped in /etc/hosts, so it is reachable only through the proxy.
      if (!NUMBERS.matcher(host).matches() && !host.equals("localhost")) {
        String address = addresses.computeIfAbsent(host, _ -> "127.1.0." + (addresses.size() + 1));
        places.add(new Place(address, host, Integer.parseInt(target.substring(colon + 1))));
      }
    }
    return new EgressPlan(places.stream().distinct().toList());
  }

  public String hosts() {
    return "127.0.0.1 localhost\n"
        + places.stream()
            .map(place -> place.address() + " " + place.host() + "\n")
            .distinct()
            .collect(Collectors.joining());
  }

  /** Returns the proxy environment variables in upper and lower case, as programs read either. */
  public static Map<String, String> environment() {
    return Map.of(
        "HTTP_PROXY", PROXY,
        "HTTPS_PROXY", PROXY,
        "NO_PROXY", "localhost,127.0.0.1",
        "http_proxy", PROXY,
        "https_proxy", PROXY,
        "no_proxy", "localhost,127.0.0.1");
  }
}
