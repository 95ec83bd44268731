package network.assay.contracts.protocol;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The kinds of job and the grades that each supports (docs/PROTOCOL.md §4). A new kind needs a case
 * here, in WorkRules ({@code oracle/verify}), which checks it, and in JobWork ({@code
 * node-agent/app}), which runs it.
 */
public enum Workload {
  /** Text embeddings. Oracles re-run sampled rows, and can also check a TEE's attestation. */
  EMBEDDINGS("embeddings"),
  /** A consumer's container. Oracles cannot re-run arbitrary code, but replicas can be compared. */
  CONTAINER("container"),
  /** An integer matrix product, of which sampled rows are proved (docs/PROTOCOL.md §9). */
  MATRIX("matrix"),
  /** Model training. Oracles re-run sampled segments bit for bit (docs/PROTOCOL.md §4). */
  TRAINING("training"),
  /** One answer to a conversation, every token of which is checked in one re-run. */
  CHAT("chat");

  private final String text;

  // This enum field is safe to share, because Bytes32 is immutable.
  @SuppressWarnings("ImmutableEnumChecker")
  private final Bytes32 capability;

  Workload(String text) {
    this.text = text;
    this.capability = Keccak.hashUtf8("assay/workload/" + text + "/v1");
  }

  public String text() {
    return text;
  }

  public List<String> precisions() {
    return switch (this) {
      case EMBEDDINGS -> List.of("fp32", "tf32", "fp16", "bf16");
      case CONTAINER -> List.of("none");
      case MATRIX -> List.of("int32");
      case TRAINING -> List.of("fp64");
      case CHAT -> List.of("fp32");
    };
  }

  /** Returns the verification grades that the workload supports without optional features. */
  public Set<Grade> grades() {
    return switch (this) {
      case EMBEDDINGS -> EnumSet.of(Grade.SAMPLED, Grade.ATTESTED);
      case CONTAINER -> EnumSet.of(Grade.ACCEPTED, Grade.REPLICATED);
      case MATRIX -> EnumSet.of(Grade.PROVED);
      case TRAINING, CHAT -> EnumSet.of(Grade.SAMPLED);
    };
  }

  /** Whether job specifications of this workload name a registered model. */
  public boolean hasModels() {
    return this == EMBEDDINGS || this == CHAT;
  }

  /** Returns the id that specifications and offers use for a workload that has no model. */
  public Bytes32 capability() {
    return capability;
  }

  /**
   * Returns the workload of a model id or capability id. A model id gives CHAT if {@link
   * ModelNames#answers} is true, and EMBEDDINGS otherwise.
   */
  public static Workload ofModel(Bytes32 model) {
    return Arrays.stream(values())
        .filter(value -> value.capability().equals(model))
        .findFirst()
        .orElse(ModelNames.answers(model) ? CHAT : EMBEDDINGS);
  }

  /** Returns the workload with this name, or throws {@link ProtocolException} if there is none. */
  public static Workload of(String text) {
    return Arrays.stream(values())
        .filter(value -> value.text.equals(text))
        .findFirst()
        .orElseThrow(() ->
            new ProtocolException(
                "INVALID_SPEC",
                "workload: one of " + Arrays.stream(values()).map(Workload::text).toList(),
                text));
  }
}
