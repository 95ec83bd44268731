package network.assay.testchain.bench.month;

import java.util.Locale;

/** The services, and what differs between them for an operator. */
enum Role {
  ORACLE("Oracle", "oracle.key", "rpcUrls", "/metrics"),
  COORDINATOR("Coordinator", "data/coordinator.key", "rpcUrls", "/actuator/prometheus"),
  AGENT("Agent", "provider.key", "rpc", "/actuator/prometheus");

  final String alertPrefix;
  final String gasKeyFile;
  final String endpointsSetting;
  final String metricsPath;

  Role(String alertPrefix, String gasKeyFile, String endpointsSetting, String metricsPath) {
    this.alertPrefix = alertPrefix;
    this.gasKeyFile = gasKeyFile;
    this.endpointsSetting = endpointsSetting;
    this.metricsPath = metricsPath;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
