package network.assay.agent.app.confidential.host;

import static network.assay.agent.app.confidential.host.Machine.find;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.service.preflight.Finding;

/** Finds the cards that the VM can take. It uses sysfs, because the host has no driver for them. */
public record GpuChecks(VmmConfig vmm, Machine machine) {
  private static final String BUS = "sys/bus/pci/devices";

  /** The GH100 chip has the device ids 2300 to 237f. */
  private static final String HOPPER = "^PCI_ID=(10DE:23[0-7]\\p{XDigit})$";

  private static final String SWITCH = "^PCI_ID=(10DE:22A3)$";

  private record Card(String slot, String id, String driver) {
    boolean isFree() {
      return driver.equals("vfio-pci");
    }
  }

  public List<Finding> run() {
    List<Card> cards = cards(HOPPER);
    if (cards.isEmpty()) {
      return List.of(
          Finding.stop(
              "GPU", "no Hopper GPU found", "install an H100 or H200, as the policy needs"));
    }
    boolean hasFreeCard = cards.stream().anyMatch(Card::isFree);
    List<Finding> findings = new ArrayList<>();
    cards.forEach(card -> findings.add(judge(card, hasFreeCard)));
    findings.add(
        Finding.look(
            "confidential mode",
            "not checked",
            "make sure that NVIDIA's nvidia_gpu_tools.py --query-cc-mode says on"));
    return findings;
  }

  /** With {@code --ppcie}, the VMM takes every GPU and switch, and their number is measured. */
  public List<Finding> runForBoard(PrescribedHost.Board board) {
    return List.of(
        requireAll("Hopper GPUs", cards(HOPPER), board.gpus()),
        requireAll("NVSwitches", cards(SWITCH), board.switches()),
        Finding.look(
            "protected PCIe mode",
            "not checked",
            "make sure that NVIDIA's nvidia_gpu_tools.py --query-ppcie-mode says on for every GPU and switch"));
  }

  private static Finding requireAll(String kind, List<Card> devices, int expected) {
    long free = devices.stream().filter(Card::isFree).count();
    String found = "%d, of which %d are bound to vfio-pci".formatted(devices.size(), free);
    return devices.size() == expected && free == expected
        ? Finding.good(kind, found)
        : Finding.stop(
            kind, found, "a board needs exactly " + expected + ", all bound to vfio-pci");
  }

  private Finding judge(Card card, boolean hasFreeCard) {
    String check = "GPU " + card.slot();
    String found = card.id() + " with " + card.driver();
    if (!card.isFree()) {
      // One card is enough, and the host may use the others.
      Finding.Level level = hasFreeCard ? Finding.Level.LOOK : Finding.Level.STOP;
      return new Finding(check, level, found, "bind it to vfio-pci before you give it to a VM");
    }
    return vmm.get("cvm.gpu.listing")
            .valueStream()
            .anyMatch(id -> id.stringValue("").equals(card.id()))
        ? Finding.good(check, found)
        : Finding.look(
            check,
            found,
            "add \"" + card.id() + "\" to listing under [cvm.gpu], or lsgpu omits it");
  }

  private List<Card> cards(String kind) {
    try (Stream<Path> devices = Files.list(machine.root().resolve(BUS))) {
      return devices
          .sorted()
          .flatMap(device -> card(device.getFileName().toString(), kind).stream())
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  private Optional<Card> card(String slot, String kind) {
    String facts = machine.read(BUS + "/" + slot + "/uevent");
    String driver = find("^DRIVER=(.+)", facts).orElse("no driver");
    return find(kind, facts).map(id -> new Card(slot, id.toLowerCase(Locale.ROOT), driver));
  }
}
