package network.assay.oracle.inference.manifest;

import java.util.Arrays;
import java.util.Set;

/** A manifest's {@code kind}, with the properties that the roles treat differently. */
public enum ModelKind {
  EMBEDDINGS("embeddings"),
  RERANK("rerank"),
  /** A chat model that every node converts to GGUF. */
  CHAT("chat", Trait.CHAT),
  /** A chat model as its publisher released it. */
  CHECKPOINT("checkpoint", Trait.CHAT, Trait.AS_PUBLISHED, Trait.OWN_ENGINE, Trait.UNCHECKED_BAND),
  VISION_CHECKPOINT(
      "vision-checkpoint",
      Trait.CHAT,
      Trait.AS_PUBLISHED,
      Trait.OWN_ENGINE,
      Trait.UNCHECKED_BAND,
      Trait.IMAGES),
  /** A checkpoint for text that only a TEE sells, and that no oracle runs. It has no band. */
  SEALED_CHECKPOINT(
      "sealed-checkpoint", Trait.CHAT, Trait.AS_PUBLISHED, Trait.OWN_ENGINE, Trait.UNCHECKED_BAND),
  SEALED_VISION_CHECKPOINT(
      "sealed-vision-checkpoint",
      Trait.CHAT,
      Trait.AS_PUBLISHED,
      Trait.OWN_ENGINE,
      Trait.UNCHECKED_BAND,
      Trait.IMAGES),
  /** Anyone can list a manifest, so it may have a kind that this version does not know. */
  UNKNOWN("");

  private enum Trait {
    CHAT,
    AS_PUBLISHED,
    OWN_ENGINE,
    UNCHECKED_BAND,
    IMAGES
  }

  private final String id;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
  private final Set<Trait> traits;

  ModelKind(String id, Trait... traits) {
    this.id = id;
    this.traits = Set.of(traits);
  }

  public static ModelKind of(String id) {
    return Arrays.stream(values()).filter(kind -> kind.id.equals(id)).findFirst().orElse(UNKNOWN);
  }

  /** The name in manifests and in JSON. */
  public String id() {
    return id;
  }

  /** Whether the model writes text, and so has output tokens and an output price. */
  public boolean isChat() {
    return traits.contains(Trait.CHAT);
  }

  /** Whether every request must be sealed, so that trust rests on the TEE alone. */
  public boolean isSealedOnly() {
    return this == SEALED_CHECKPOINT || this == SEALED_VISION_CHECKPOINT;
  }

  public boolean readsImages() {
    return traits.contains(Trait.IMAGES);
  }

  /** Whether nodes use the publisher's files, instead of converting them. */
  public boolean isUsedAsPublished() {
    return traits.contains(Trait.AS_PUBLISHED);
  }

  /** Whether each operator must start a vLLM server for the model, and so opt in to it by name. */
  public boolean needsOwnEngine() {
    return traits.contains(Trait.OWN_ENGINE);
  }

  /**
   * Whether the band comes from the registrar's calibration alone. Oracles measure the bands of
   * other kinds again when they load a model.
   */
  public boolean hasUncheckedBand() {
    return traits.contains(Trait.UNCHECKED_BAND);
  }
}
