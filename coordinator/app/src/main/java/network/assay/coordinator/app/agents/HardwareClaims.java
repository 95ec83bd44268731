package network.assay.coordinator.app.agents;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.contracts.wire.NodeCard;
import network.assay.contracts.wire.NodeHardware;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.store.NodeClaims;
import network.assay.coordinator.match.Hardware;
import network.assay.coordinator.match.Tee;

/**
 * Validates the hardware that an agent declares. A node with different GPUs sells only its largest
 * group of identical ones. A tie goes to the group with more memory.
 */
final class HardwareClaims {
  private static final int CARD_CHARS_MAX = 96;
  private static final int VERSION_CHARS_MAX = 32;
  private static final int ENGINES_MAX = 8;
  private static final int LIMITS_MAX = 32;
  private static final int CAPABILITY_MAX = 999;

  private static final long VRAM_BYTES_MAX = 1L << 50;

  private HardwareClaims() {}

  /** Converts the claims, or throws {@link ProtocolException} if a value is out of range. */
  static NodeClaims of(NodeHardware reported) {
    bound("cards", reported.getCardsCount(), Hardware.CARDS_MAX);
    bound("a TEE level", reported.getTee(), 2);
    bound("limits", reported.getLimitsCount(), LIMITS_MAX);
    bound("engines", reported.getEnginesCount(), ENGINES_MAX);
    bound("CPU models", reported.getCpuModelsCount(), OfferService.MODELS_MAX);
    text("a driver's version", reported.getDriverVersion(), VERSION_CHARS_MAX);
    reported.getEnginesList().forEach(engine -> text("an engine", engine, VERSION_CHARS_MAX));
    for (NodeCard card : reported.getCardsList()) {
      text("a GPU's UUID", card.getUuid(), CARD_CHARS_MAX);
      text("a GPU's model", card.getModel(), CARD_CHARS_MAX);
      bound("a compute capability", card.getComputeCapability(), CAPABILITY_MAX);
      bound("a GPU's memory", card.getVramBytes(), VRAM_BYTES_MAX);
    }
    return new NodeClaims(
        hardware(reported).withLimits(Resources.fromKeys(reported.getLimitsMap())),
        reported.getCardsList().stream().map(NodeCard::getUuid).toList(),
        reported.getDriverVersion(),
        reported.getEnginesList());
  }

  private static Hardware hardware(NodeHardware reported) {
    Tee tee = Tee.of(reported.getTee());
    List<NodeCard> equal = largestGroup(reported.getCardsList());
    if (equal.isEmpty()) {
      return new Hardware("", 1, true, 0, 0, tee);
    }
    NodeCard first = equal.getFirst();
    return new Hardware(
            Hardware.family(first.getModel()),
            equal.size(),
            reported.getShared(),
            first.getVramBytes(),
            first.getComputeCapability(),
            tee)
        .withCpuModels(
            reported.getCpuModelsList().stream()
                .map(model -> Bytes32.of(model.toByteArray()))
                .collect(Collectors.toSet()));
  }

  private record Build(String family, long vramBytes, int capability) {}

  private static List<NodeCard> largestGroup(List<NodeCard> cards) {
    Map<Build, List<NodeCard>> groups =
        cards.stream()
            .collect(
                Collectors.groupingBy(card ->
                    new Build(
                        Hardware.family(card.getModel()),
                        card.getVramBytes(),
                        card.getComputeCapability())));
    return groups.entrySet().stream()
        .max(
            Comparator.comparingInt(
                    (Map.Entry<Build, List<NodeCard>> group) -> group.getValue().size())
                .thenComparingLong(group -> group.getKey().vramBytes())
                .thenComparing(group -> group.getKey().family())
                .thenComparingInt(group -> group.getKey().capability()))
        .map(Map.Entry::getValue)
        .orElse(List.of());
  }

  private static void bound(String what, long got, long max) {
    if (got < 0 || got > max) {
      throw new ProtocolException("MALFORMED_HARDWARE", what + " of at most " + max, got);
    }
  }

  private static void text(String what, String got, int charsMax) {
    boolean plain = got.chars().allMatch(c -> c >= ' ' && c <= '~');
    if (got.length() > charsMax || !plain) {
      throw new ProtocolException(
          "MALFORMED_HARDWARE",
          what + " of at most " + charsMax + " printable characters",
          got.length() + " characters");
    }
  }
}
