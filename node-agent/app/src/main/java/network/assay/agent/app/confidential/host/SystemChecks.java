package network.assay.agent.app.confidential.host;

import static network.assay.agent.app.confidential.host.Machine.find;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.service.preflight.Finding;

/** Checks the host's TEE support, and the versions of its software. */
public record SystemChecks(PrescribedHost prescribed, VmmConfig vmm, Machine machine) {
  private static final String KEY_PROVIDER = "gramine-sealing-key-provider";
  private static final BigInteger HOST_BYTES = BigInteger.valueOf(16L << 30);

  /** Expects this version of QEMU, because a network's policy may hold further ones. */
  public List<Finding> run(String qemu, String vmMemory) throws InterruptedException {
    return List.of(
        system(),
        require(
            "TDX",
            machine.read("sys/module/kvm_intel/parameters/tdx").startsWith("Y"),
            "enable TDX in the firmware and in kvm_intel"),
        require(
            "SGX",
            machine.has("dev/sgx_enclave") && machine.has("dev/sgx_provision"),
            "enable SGX in the firmware, because the key provider needs it"),
        require(
            "quoting service",
            machine.run("systemctl", "is-active", "qgsd").startsWith("active"),
            "install and start Intel's qgsd, without which the VM reboots for ever"),
        quotingPort(),
        require(
            "collateral settings",
            machine.has("etc/sgx_default_qcnl.conf"),
            "name your PCCS in /etc/sgx_default_qcnl.conf, without which qgsd makes no quote"),
        require(
            "iommufd",
            machine.has("dev/iommu"),
            "load the module iommufd, through which the VMM passes the GPU"),
        memory(vmMemory),
        qemu(qemu),
        compare(
            "dstack-vmm",
            find("^dstack-vmm v?(\\d[\\w.-]*)", machine.run(vmmProgram(), "--version")),
            prescribed.dstack(),
            "build the VMM from dstack's tag v" + prescribed.dstack() + ", and put it on the PATH"),
        guestImage(),
        keyProvider(),
        keyProviderPort(),
        Finding.look(
            "platform",
            "its PPID is not checked",
            "if the network's policy names platforms, have its team add yours before you stake. Intel's PCK certificate for this host states it"));
  }

  private String vmmProgram() {
    String beside = vmm.folder().resolve("dstack-vmm").toString();
    return machine.has(beside) ? beside : "dstack-vmm";
  }

  private Finding quotingPort() {
    return compare(
        "port of qgsd",
        find("^ *port *= *(\\d+)", machine.read("etc/qgs.conf")),
        vmm.get("cvm.qgs_port").toString(),
        "set port in /etc/qgs.conf to the VMM's qgs_port, and restart qgsd");
  }

  private Finding keyProviderPort() throws InterruptedException {
    int port = vmm.get("key_provider.port").intValue(0);
    return require(
        "listener on port " + port,
        !machine.run("ss", "-Hltn", "sport = :" + port).isBlank(),
        "start the key provider, and set its port under [key_provider]");
  }

  /**
   * The system is not measured, but it supplies QEMU and the kernel that passes the GPU through.
   */
  private Finding system() {
    String name =
        find("^PRETTY_NAME=\"?([\\w ./()-]+)", machine.read("etc/os-release")).orElse("unknown");
    return name.startsWith(prescribed.system())
        ? Finding.good("system", name)
        : Finding.look(
            "system",
            name,
            "use " + prescribed.system() + ", unless this kernel can give a GPU to a TDX guest");
  }

  private Finding memory(String vmMemory) {
    BigInteger needed = VmmConfig.bytes(vmMemory).orElseThrow().add(HOST_BYTES);
    boolean isEnough =
        find("^MemTotal: +(\\d+) kB", machine.read("proc/meminfo"))
            .flatMap(kibibytes -> VmmConfig.bytes(kibibytes + "k"))
            .filter(total -> total.compareTo(needed) > 0)
            .isPresent();
    return require(
        vmMemory + " of memory for the VM, and 16G for the host",
        isEnough,
        "add memory, because the VM's size is measured");
  }

  /** Asks the program that the VMM would start. The key qemu_version does not choose one. */
  private Finding qemu(String expected) throws InterruptedException {
    String client = machine.read("etc/dstack/client.conf");
    String program =
        vmm.path("cvm.qemu_path")
            .or(() ->
                find("^\\[qemu][^\\[]*?^path *= *[\"']?([^\"'\\s]+)", client).filter(machine::has))
            .orElse("qemu-system-x86_64");
    Optional<String> version = find("version (\\d[\\w.-]*)", machine.run(program, "--version"));
    // A distribution's own build can have the right version and no TDX.
    if (version.isPresent() && !machine.run(program, "-object", "help").contains("tdx-guest")) {
      return Finding.stop(
          "QEMU", version.get() + " without TDX", "install the build of Canonical's TDX setup");
    }
    return compare(
        "QEMU",
        version,
        expected,
        "install that version as %s. If the network's policy is measured for yours too, give --qemu"
            .formatted(program));
  }

  private Finding guestImage() {
    String images =
        vmm.path("image.path")
            .or(() -> vmm.path("image_path"))
            .map(path -> vmm.folder().resolve(path).normalize().toString())
            .orElse(System.getProperty("user.home") + "/.dstack-vmm/image");
    String metadata = machine.read(images + "/" + prescribed.image() + "/metadata.json");
    return compare(
        "guest image",
        find("\"version\": *\"([\\w.-]+)\"", metadata)
            .map(version ->
                find("\"is_dev\": *(true)", metadata).isPresent()
                    ? version + " for development"
                    : version),
        prescribed.dstack(),
        "unpack %s in %s, or set path under [image]".formatted(prescribed.image(), images));
  }

  private Finding keyProvider() throws InterruptedException {
    String view =
        "exec %1$s gramine-sgx-sigstruct-view --output-format json %1$s.sig"
            .formatted(KEY_PROVIDER);
    String enclave = machine.run("docker", view.split(" "));
    return compare(
        "key provider",
        find("mr_enclave\\W+([0-9a-f]{64})", enclave),
        prescribed.keyProvider(),
        "start key-provider-build of dstack's tag v%s, or read its docker logs, and check as root. With another enclave, the VM reboots for ever"
            .formatted(prescribed.dstack()));
  }

  private static Finding require(String check, boolean isPresent, String remedy) {
    return isPresent ? Finding.good(check, "found") : Finding.stop(check, "not found", remedy);
  }

  private static Finding compare(
      String check, Optional<String> found, String expected, String remedy) {
    return found.equals(Optional.of(expected))
        ? Finding.good(check, expected)
        : Finding.stop(check, found.orElse("not found") + ", expected " + expected, remedy);
  }
}
