package network.assay.agent.app.confidential.host;

import java.util.List;
import network.assay.contracts.service.preflight.Finding;
import tools.jackson.databind.JsonNode;

/** Checks the settings of dstack's VMM that change a measurement or stop the VM. */
public record VmmChecks(PrescribedHost prescribed, VmmConfig vmm) {
  private static final int AGENT_PORT = 7372;
  private static final String LOOPBACK_URL =
      "(?i)\\w+://(localhost|127\\.[\\d.]+|\\[::1])([:/].*)?";
  private static final String CHANGES_RTMR0 = "the oracles would reject rtmr0";

  public List<Finding> run() {
    return List.of(
        pciWindow(),
        setting("cvm.qemu_hotplug_off", prescribed.hotplugOff(), CHANGES_RTMR0),
        setting("cvm.host_share_mode", "\"9p\"", "the policy is measured for no other mode"),
        setting("cvm.use_mrconfigid", true, "the oracles would reject mrconfigid"),
        setting("cvm.gpu.enabled", true, "the VMM would refuse the GPU"),
        setting("cvm.networking.restrict", false, "the VM could not reach the internet"),
        setting("key_provider.enabled", true, "the VM would reboot for ever"),
        setting("cvm.port_mapping.enabled", true, "the VMM would refuse the agent's port"),
        portRange(),
        pccs());
  }

  /** The guest uses this address, so loopback is not the host's. */
  private Finding pccs() {
    String key = "cvm.pccs_url";
    boolean isLoopback = vmm.get(key).stringValue("").matches(LOOPBACK_URL);
    return judge(key, !isLoopback, "\"\"", "the guest would ask itself, and reboot for ever");
  }

  private Finding setting(String key, Object expected, String consequence) {
    boolean matches = vmm.get(key).toString().equals(expected.toString());
    return judge(key, matches, expected, consequence);
  }

  private Finding pciWindow() {
    String key = "cvm.qemu_pci_hole64_size";
    String size = prescribed.pciHole64Size();
    boolean matches = VmmConfig.bytes(vmm.get(key).asString("")).equals(VmmConfig.bytes(size));
    return judge(key, matches, '"' + size + '"', "the GPU may not fit, and " + CHANGES_RTMR0);
  }

  private Finding portRange() {
    String key = "cvm.port_mapping.range";
    return judge(
        key,
        vmm.get(key).valueStream().anyMatch(VmmChecks::hasAgentPort),
        "[{protocol = \"tcp\", from = %d, to = %d}]".formatted(AGENT_PORT, AGENT_PORT),
        "the VMM would refuse the agent's port");
  }

  private static boolean hasAgentPort(JsonNode range) {
    return range.path("protocol").stringValue("").equals("tcp")
        && range.path("from").intValue(Integer.MAX_VALUE) <= AGENT_PORT
        && range.path("to").intValue(0) >= AGENT_PORT;
  }

  private Finding judge(String key, boolean matches, Object expected, String consequence) {
    String value = vmm.get(key).toString();
    if (matches) {
      return Finding.good(key, value);
    }
    int dot = key.lastIndexOf('.');
    return Finding.stop(
        key,
        value + ", so " + consequence,
        "set %s = %s under [%s], and restart the VMM"
            .formatted(key.substring(dot + 1), expected, key.substring(0, dot)));
  }
}
