package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.agent.app.confidential.host.Machine;
import network.assay.agent.app.confidential.host.PrescribedHost;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.oracle.verify.fixture.nvidia.TestRim;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Starts from a stand-in for the guide's host, with the guide's own vmm.toml, and breaks it. */
class CheckHostCommandTest {
  private static final PrescribedHost HOST = PrescribedHost.ofThisRelease();
  private static final Path GUIDE = Path.of("../../docs/provide/confidential.md");
  private static final String VBIOS = "--vbios=96.00.9f.00.01";
  private static final String VBIOS_ID = "NV_GPU_VBIOS_G520_0200_885_96009F0001";
  private static final String DRIVER_ID = "NV_GPU_DRIVER_GH100_" + HOST.driver();
  private static final String CARD = "sys/bus/pci/devices/0000:18:00.0/uevent";
  private static final String CONFIG = "etc/dstack/vmm.toml";

  private final Map<String, String> responses = new ConcurrentHashMap<>();
  private final HttpServer rimService =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  @TempDir Path root;

  CheckHostCommandTest() throws IOException {}

  private record Run(int code, String text) {
    List<String> stops() {
      return text.lines().filter(line -> line.startsWith("STOP")).toList();
    }
  }

  @BeforeEach
  void setUpTheGuidesHost() throws IOException {
    write("etc/os-release", "PRETTY_NAME=\"" + HOST.system() + "\"\n");
    write("sys/module/kvm_intel/parameters/tdx", "Y\n");
    write("dev/sgx_enclave", "");
    write("dev/iommu", "");
    write("etc/qgs.conf", "#port = 1\nport = 4050\n");
    program("ss", "case $2 in *:3443) echo LISTEN ;; esac");
    write("etc/sgx_default_qcnl.conf", "{}");
    write("dev/sgx_provision", "");
    write("proc/meminfo", "MemTotal:       527988292 kB\n");
    write(CARD, "DRIVER=vfio-pci\nPCI_CLASS=30200\nPCI_ID=10DE:2330\n");
    write("sys/bus/pci/devices/0000:05:00.0/uevent", "PCI_CLASS=68000\nPCI_ID=10DE:22A3\n");
    write("images/" + HOST.image() + "/metadata.json", "{\"version\": \"" + HOST.dstack() + "\"}");
    String settings = Files.readString(GUIDE).split("```toml\n", -1)[1].split("```", -1)[0];
    write(CONFIG, "image_path = '" + root.resolve("images") + "'\n" + settings);
    program("systemctl", "echo active");
    program("qemu-system-x86_64", qemu(HOST.qemu()));
    program("dstack-vmm", "echo 'dstack-vmm v" + HOST.dstack() + " (git:0123)'");
    program("docker", keyProvider(HOST.keyProvider()));
    publish(DRIVER_ID, VBIOS_ID);
    rimService.createContext("/v1/rim/", this::respond);
    rimService.start();
  }

  @AfterEach
  void stop() {
    rimService.stop(0);
  }

  @Test
  void theGuidesHostPassesAndSaysWhatIsLeftToCheck() {
    Run run = check(VBIOS, "--json");

    JsonNode report = Json.mapper().readTree(run.text());
    assertThat(run.code()).as(run.text()).isZero();
    assertThat(report.path("ready").asBoolean()).isTrue();
    assertThat(report.path("checks").valueStream())
        .filteredOn(finding -> !finding.path("level").asString().equals("GOOD"))
        .map(finding -> finding.path("check").asString())
        .containsExactly("platform", "confidential mode", "VBIOS 96.00.9f.00.01");
    assertThat(run.text()).contains(VBIOS_ID, DRIVER_ID);
  }

  @Test
  void theGuideNamesThePrescribedHost() throws IOException {
    assertThat(Files.readString(GUIDE))
        .contains(
            "| system | " + HOST.system(),
            "| QEMU | " + HOST.qemu(),
            "tag `v" + HOST.dstack() + "`",
            HOST.keyProvider(),
            "--image " + HOST.image() + " ",
            "--vcpu %d --memory %s ".formatted(HOST.vcpus(), HOST.memory()),
            "--vcpu %d --memory %s ".formatted(HOST.board().vcpus(), HOST.board().memory()));
  }

  @Test
  void absentKeysHaveDstacksDefaults() throws IOException {
    write(CONFIG, "[image]\npath = '" + root.resolve("images") + "'\n");

    assertThat(check(VBIOS).stops())
        .map(line -> line.split("[ :]+", -1)[1])
        .containsExactly(
            "cvm.qemu_pci_hole64_size",
            "cvm.qemu_hotplug_off",
            "cvm.gpu.enabled",
            "cvm.port_mapping.enabled");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "1024T"               | "1P"                   | set qemu_pci_hole64_size = "1024T" under [cvm]
          "1024T"               | "1T"                   | reject rtmr0
          "1024T"               | [1]                    | reject rtmr0
          hotplug_off = true    | hotplug_off = "true"   | set qemu_hotplug_off = true under [cvm]
          use_mrconfigid = true | use_mrconfigid = false | reject mrconfigid
          "9p"                  | "vhd"                  | set host_share_mode = "9p"
          [cvm.port_mapping]    | [cvm.portmapping]      | set enabled = true under [cvm.port_mapping]
          """)
  void aWrongSettingStopsWithItsRemedy(String right, String wrong, String remedy)
      throws IOException {
    edit(right, wrong);

    assertOneStop(remedy);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"1125899906842624", "0x4_0000_0000_0000", "'0x4000000000000'", "'1048576g'"})
  void theWindowMayHaveAnySpellingThatDstackReads(String size) throws IOException {
    edit("\"1024T\"", size);

    assertThat(check(VBIOS).stops()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          key_provider.enabled = false                                        | reboot for ever
          key_provider.port = 3444                                            | port 3444
          cvm.qgs_port = 4051                                                 | 4050, expected 4051
          cvm.pccs_url = "https://localhost:8081"                             | ask itself
          cvm.networking.restrict = true                                      | could not reach
          cvm.port_mapping.range = [{protocol = "udp", from = 1, to = 9000}]  | from = 7372
          cvm.port_mapping.range = [{protocol = "tcp", from = 1, to = 7371}]  | from = 7372
          """)
  void theVmmsSharedFileAppliesBelowTheGivenOne(String line, String remedy) throws IOException {
    write("etc/vmm/vmm.toml", "cvm.qemu_hotplug_off = false\n" + line);

    assertOneStop(remedy);
  }

  @ParameterizedTest
  @CsvSource({
    "sys/module/kvm_intel/parameters/tdx, TDX",
    "dev/sgx_provision, SGX",
    "dev/iommu, iommufd",
    "etc/sgx_default_qcnl.conf, PCCS",
    "proc/meminfo, memory",
    "bin/systemctl, qgsd",
    "bin/qemu-system-x86_64, QEMU: not found",
    "bin/dstack-vmm, dstack-vmm: not found",
    "bin/docker, key provider: not found",
    "images/dstack-nvidia-0.5.11/metadata.json, guest image: not found",
    CARD + ", no Hopper GPU"
  })
  void whatCannotBeFoundIsNotHealthy(String file, String message) throws IOException {
    Files.delete(root.resolve(file));

    assertOneStop(message);
  }

  @Test
  void theSoftwareOfDstacksTutorialsStops() throws IOException {
    write("etc/os-release", "PRETTY_NAME=\"Ubuntu 24.04.3 LTS\"\n");
    write("proc/meminfo", "MemTotal:       131072000 kB\n");
    program("qemu-system-x86_64", qemu("8.2.2"));
    program("dstack-vmm", "echo 'dstack-vmm v0.5.4 (git:0123)'");
    program("docker", keyProvider("98".repeat(32)));

    Run run = check(VBIOS);
    assertThat(run.stops()).hasSize(4);
    assertThat(run.text())
        .contains(
            "LOOK  system: Ubuntu 24.04.3", "8.2.2, expected", "0.5.4, expected", "9898, exp");
    assertThat(check(VBIOS, "--qemu=8.2.2").text()).contains("GOOD  QEMU: 8.2.2");
  }

  @Test
  void qemuIsTheProgramThatTheVmmWouldStart() throws IOException {
    program("client", qemu("10.2.0"));
    write(
        "etc/dstack/client.conf",
        "[image]\npath = x\n[qemu]\npath = " + root.resolve("bin/client"));
    assertOneStop("QEMU: 10.2.0");

    program("own", qemu("9.1.0"));
    edit("[cvm]", "[cvm]\nqemu_version = '9.2.1'\nqemu_path = '" + root.resolve("bin/own") + "'");
    assertOneStop("QEMU: 9.1.0");
  }

  @Test
  void theRightVersionWithoutTdxStops() throws IOException {
    program("qemu-system-x86_64", qemu(HOST.qemu()).replace("tdx-guest", "sev-guest"));

    assertOneStop("without TDX");
  }

  @Test
  void theImagesAndTheVmmMayBeBesideTheConfiguration() throws IOException {
    Files.move(root.resolve("images"), root.resolve("etc/dstack/images"));
    Files.move(root.resolve("bin/dstack-vmm"), root.resolve("etc/dstack/dstack-vmm"));
    edit(root.resolve("images").toString(), "./images");

    assertThat(check(VBIOS).stops()).isEmpty();
  }

  @Test
  void aBoardNeedsItsMemoryAllTwelveDevicesAndTheSwitchesManifest() throws IOException {
    String board = "--board=96.10.55.00.01";
    assertThat(check(VBIOS, board).stops())
        .map(line -> line.split(":", -1)[0])
        .containsExactly(
            "STOP  2048G of memory for the VM, and 16G for the host",
            "STOP  Hopper GPUs",
            "STOP  NVSwitches",
            "STOP  switch BIOS 96.10.55.00.01");

    write("proc/meminfo", "MemTotal:       " + (3L << 30) + " kB\n");
    for (int i = 1; i < 8; i++) {
      write(CARD.replace("18", "2" + i), "DRIVER=vfio-pci\nPCI_ID=10DE:2330\n");
    }
    for (int i = 5; i < 9; i++) {
      write(CARD.replace("18", "0" + i), "DRIVER=vfio-pci\nPCI_ID=10DE:22A3\n");
    }
    publish(DRIVER_ID, VBIOS_ID, "NV_SWITCH_BIOS_5612_0002_890_9610550001");
    assertThat(check(VBIOS, board).stops()).isEmpty();
  }

  @Test
  void aDevelopmentImageStops() throws IOException {
    write(
        "images/" + HOST.image() + "/metadata.json", "{\"version\": \"0.5.11\", \"is_dev\": true}");

    assertOneStop("0.5.11 for development");
  }

  @Test
  void theHostNeedsMemoryOfItsOwn() throws IOException {
    write("proc/meminfo", "MemTotal:       " + (200 << 20) + " kB\n");

    assertOneStop("16G for the host");
  }

  @Test
  void theOutputOfAFailedProgramDoesNotCount() throws IOException {
    program("docker", keyProvider(HOST.keyProvider()) + "; exit 1");

    assertOneStop("key provider: not found");
  }

  @Test
  void oneCardMustBeBoundToVfio() throws IOException {
    write(CARD, "DRIVER=nvidia\nPCI_ID=10DE:2330\n");
    assertOneStop("bind it to vfio-pci");

    write(CARD.replace("18", "2a"), "DRIVER=vfio-pci\nPCI_ID=10DE:233B\n");
    Run run = check(VBIOS);
    assertThat(run.code()).isZero();
    assertThat(run.text()).contains("LOOK  GPU 0000:18:00.0", "add \"10de:233b\" to listing");
  }

  @Test
  void aMissingManifestStops() {
    assertThat(check(VBIOS + ",96.00.DA.00.16").stops())
        .singleElement()
        .asString()
        .contains("VBIOS 96.00.DA.00.16: NVIDIA has no manifest", "vendor");
    publish(VBIOS_ID);
    assertOneStop("driver " + HOST.driver() + ": NVIDIA has no manifest");
  }

  @Test
  void aManifestThatWasNotCheckedIsNotHealthy() {
    assertThat(check().stops()).singleElement().asString().contains("give --vbios");
    responses.remove(VBIOS_ID);
    assertOneStop("not checked: SERVICE_REFUSED");
    responses.put("ids", "<html>");
    assertOneStop("not checked: OTHER_ANSWER");
    responses.put("ids", "{}");
    assertOneStop("not checked: OTHER_ANSWER");
  }

  @Test
  void badInputNamesItsCause() throws IOException {
    assertThat(check("--vbios=96.00").code()).isEqualTo(2);
    assertThat(check("--qemu=10.2.0").code()).isEqualTo(2);
    edit("[cvm]", "[cvm]\nqemu_path = \"\\u0000\"");
    assertThat(check().text()).contains("cvm.qemu_path is not a path");
    write(CONFIG, "[cvm]\nuse_mrconfigid = yes\n");
    assertThat(check().text()).contains("is not valid TOML near line 2");
    Files.writeString(root.resolve(CONFIG), "[cvm]\n", UTF_16);
    assertThat(check().text()).contains("is not UTF-8");
    write(CONFIG, "#".repeat((1 << 20) + 1));
    assertThat(check().text()).contains("larger than 1 MiB");
    Files.delete(root.resolve(CONFIG));
    assertThat(check().text()).contains("Cannot read");
  }

  private void assertOneStop(String text) {
    Run run = check(VBIOS);
    assertThat(run.stops()).singleElement().asString().contains(text);
    assertThat(run.code()).isOne();
  }

  private Run check(String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.add("--vmm-config=" + root.resolve(CONFIG));
    arguments.add("--rim-url=http://127.0.0.1:" + rimService.getAddress().getPort());
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int code =
        CommandLines.of(new CheckHostCommand(new Machine(root, List.of(root.resolve("bin")))))
            .setOut(out)
            .setErr(out)
            .execute(arguments.toArray(String[]::new));
    return new Run(code, text.toString());
  }

  private void publish(String... ids) {
    String rim = Base64.getEncoder().encodeToString(TestRim.of("1").xml());
    responses.put("ids", Json.write(Map.of("ids", ids)));
    for (String id : ids) {
      responses.put(id, Json.write(Map.of("id", id, "rim", rim)));
    }
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      String id = exchange.getRequestURI().getPath().substring("/v1/rim/".length());
      exchange.sendResponseHeaders(responses.containsKey(id) ? 200 : 404, 0);
      exchange.getResponseBody().write(responses.getOrDefault(id, "").getBytes(UTF_8));
    }
  }

  private static String qemu(String version) {
    return "echo 'QEMU emulator version %1$s (Debian 1:%1$s+ds-1)'; echo tdx-guest"
        .formatted(version);
  }

  private static String keyProvider(String enclave) {
    return "echo '{\"mr_signer\": \"%s\", \"mr_enclave\": \"%s\"}'"
        .formatted("0".repeat(64), enclave);
  }

  private void edit(String from, String to) throws IOException {
    String text = Files.readString(root.resolve(CONFIG));
    assertThat(text).contains(from);
    write(CONFIG, text.replace(from, to));
  }

  private void program(String name, String script) throws IOException {
    write("bin/" + name, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(
        root.resolve("bin/" + name), PosixFilePermissions.fromString("rwx------"));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).resolveSibling(""));
    Files.writeString(root.resolve(file), text);
  }
}
