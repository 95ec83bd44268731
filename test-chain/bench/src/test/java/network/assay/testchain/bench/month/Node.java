package network.assay.testchain.bench.month;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.DoubleStream;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.bench.busy.roles.LocalHttp;
import network.assay.testchain.bench.busy.roles.RoleProcess;

/** One service, as its operator's monitoring sees it. */
final class Node {
  final Role role;
  final RoleProcess process;
  final Address gasAccount;
  int metricsPort;

  Node(Role role, RoleProcess process, Address gasAccount, int metricsPort) {
    this.role = role;
    this.process = process;
    this.gasAccount = gasAccount;
    this.metricsPort = metricsPort;
  }

  /** The value of each series, or nothing if the service does not answer. */
  Map<String, Double> scrape() {
    Map<String, Double> series = new HashMap<>();
    for (String line : LocalHttp.get(metricsPort, role.metricsPath).orElse("").lines().toList()) {
      int space = line.lastIndexOf(' ');
      if (space > 0 && !line.startsWith("#")) {
        String value = line.substring(space + 1).replace("Inf", "Infinity");
        series.put(line.substring(0, space), Double.parseDouble(value));
      }
    }
    return series;
  }

  /** The sum of {@code assay_ROLE_NAME} over its labels. */
  double metric(String name) {
    return values(name).sum();
  }

  private DoubleStream values(String name) {
    String prefix = "assay_" + role.label() + "_" + name + "{";
    return scrape().entrySet().stream()
        .filter(each -> (each.getKey() + "{").startsWith(prefix))
        .mapToDouble(Map.Entry::getValue);
  }

  /** An oracle without a seat always reports that in its component {@code committee}. */
  boolean isUp() {
    if (role == Role.ORACLE && metric("seated") == 0) {
      return describe().endsWith("[committee]");
    }
    return values("health").min().orElse(0) == 2;
  }

  /** Its name, and the components that are not UP. */
  String describe() {
    return process.name()
        + scrape().entrySet().stream()
            .filter(each -> each.getKey().contains("_health{") && each.getValue() < 2)
            .map(each -> each.getKey().replaceAll(".*component=\"([^\"]*).*", "$1"))
            .toList();
  }
}
