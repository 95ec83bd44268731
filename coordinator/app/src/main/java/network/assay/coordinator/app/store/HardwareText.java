package network.assay.coordinator.app.store;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.coordinator.match.Hardware;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.match.LinkQuality;
import network.assay.coordinator.match.OwnerAsk;
import network.assay.coordinator.match.Tee;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Converts hardware claims and requirements to and from JSON. Defaults are stored as "". */
final class HardwareText {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private HardwareText() {}

  private record Node(
      String gpuModel,
      int cards,
      boolean shared,
      long vramBytes,
      int computeCapability,
      int tee,
      List<String> uuids,
      String driver,
      List<String> engines,
      @Nullable List<String> cpuModels,
      @Nullable Map<String, Long> limits) {}

  private record Ask(
      List<String> gpuModels,
      int cards,
      long vramMinBytes,
      long vramMaxBytes,
      int computeCapabilityMin,
      int tee,
      @Nullable Integer reputationMin,
      @Nullable Boolean confirmed,
      @Nullable List<String> avoided,
      @Nullable String owner,
      @Nullable List<String> notOwners,
      @Nullable LinkQuality link) {}

  static String of(NodeClaims says) {
    if (says.equals(NodeClaims.NOTHING)) {
      return "";
    }
    Hardware has = says.hardware();
    return JSON.writeValueAsString(
        new Node(
            has.gpuModel(),
            has.cards(),
            has.shared(),
            has.vramBytes(),
            has.computeCapability(),
            has.tee().level(),
            says.uuids(),
            says.driver(),
            says.engines(),
            has.cpuModels().stream().map(Bytes32::hex).sorted().toList(),
            has.limits().toKeys()));
  }

  static NodeClaims says(String text) {
    if (text.isEmpty()) {
      return NodeClaims.NOTHING;
    }
    Node node = JSON.readValue(text, Node.class);
    List<String> cpuModels = Objects.requireNonNullElse(node.cpuModels(), List.of());
    return new NodeClaims(
        new Hardware(
                node.gpuModel(),
                node.cards(),
                node.shared(),
                node.vramBytes(),
                node.computeCapability(),
                Tee.of(node.tee()))
            .withCpuModels(cpuModels.stream().map(Bytes32::fromHex).collect(Collectors.toSet()))
            .withLimits(Resources.fromKeys(Objects.requireNonNullElse(node.limits(), Map.of()))),
        node.uuids(),
        node.driver(),
        node.engines());
  }

  static String of(HardwareAsk ask) {
    if (ask.equals(HardwareAsk.ANY)) {
      return "";
    }
    return JSON.writeValueAsString(
        new Ask(
            List.copyOf(new TreeSet<>(ask.gpuModels())),
            ask.cards(),
            ask.vramMinBytes(),
            ask.vramMaxBytes(),
            ask.computeCapabilityMin(),
            ask.teeMin().level(),
            ask.reputationMin(),
            ask.confirmed(),
            texts(ask.avoided()),
            ask.owners().only().hex(),
            texts(ask.owners().not()),
            ask.link()));
  }

  static HardwareAsk ask(String text) {
    if (text.isEmpty()) {
      return HardwareAsk.ANY;
    }
    Ask ask = JSON.readValue(text, Ask.class);
    return new HardwareAsk(
        Set.copyOf(ask.gpuModels()),
        ask.cards(),
        ask.vramMinBytes(),
        ask.vramMaxBytes(),
        ask.computeCapabilityMin(),
        Tee.of(ask.tee()),
        Objects.requireNonNullElse(
            // Rows written by older versions lack this field and the following fields.
            ask.reputationMin(), 0),
        Objects.requireNonNullElse(ask.confirmed(), false),
        addresses(ask.avoided()),
        new OwnerAsk(
            ask.owner() == null ? Address.ZERO : Address.fromHex(ask.owner()),
            addresses(ask.notOwners())),
        Objects.requireNonNullElse(ask.link(), LinkQuality.NONE));
  }

  private static List<String> texts(Set<Address> addresses) {
    return addresses.stream().map(Address::hex).sorted().toList();
  }

  private static Set<Address> addresses(@Nullable List<String> texts) {
    return Objects.requireNonNullElse(texts, List.<String>of()).stream()
        .map(Address::fromHex)
        .collect(Collectors.toUnmodifiableSet());
  }
}
