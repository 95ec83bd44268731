package network.assay.contracts.protocol;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * What kind of work a job is, and at which grades it can be had; docs/PROTOCOL.md §4. How each is
 * checked stands in {@code oracle/verify} (WorkRules), how it is done in {@code node-agent/app}
 * (JobWork): a new kind is a case in each of the three.
 */
public enum Workload {
  /** Drawn rows are re-run; hardware may vouch for it besides. */
  EMBEDDINGS("embeddings"),
  /** Nobody can re-run a stranger's program; several owners can run it, and agree. */
  CONTAINER("container"),
  /** Drawn rows of an integer product are proved; docs/PROTOCOL.md §9. */
  MATRIX("matrix"),
  /** Drawn segments are run again, bit for bit; docs/PROTOCOL.md §4. */
  TRAINING("training"),
  /** One answer to a conversation, every token of which is checked in one re-run. */
  CHAT("chat");

  private final String text;

  @SuppressWarnings("ImmutableEnumChecker") // Bytes32 is immutable.
  private final Bytes32 capability;

  Workload(String text) {
    this.text = text;
    this.capability = Keccak.hashUtf8("assay/workload/" + text + "/v1");
  }

  /** As specifications write it. */
  public String text() {
    return text;
  }

  /** What it can be computed in. */
  public List<String> precisions() {
    return switch (this) {
      case EMBEDDINGS -> List.of("fp32", "tf32", "fp16", "bf16");
      case CONTAINER -> List.of("none");
      case MATRIX -> List.of("int32");
      case TRAINING -> List.of("fp64");
      case CHAT -> List.of("fp32");
    };
  }

  /** Those that anybody could settle. */
  public Set<Grade> grades() {
    return switch (this) {
      case EMBEDDINGS -> EnumSet.of(Grade.SAMPLED, Grade.ATTESTED);
      case CONTAINER -> EnumSet.of(Grade.ACCEPTED, Grade.REPLICATED);
      case MATRIX -> EnumSet.of(Grade.PROVED);
      case TRAINING, CHAT -> EnumSet.of(Grade.SAMPLED);
    };
  }

  /** Whether its specifications name a registered model. */
  public boolean hasModels() {
    return this == EMBEDDINGS || this == CHAT;
  }

  /**
   * Stands where others name their model, in specifications and in what an agent says that it has
   * ready.
   */
  public Bytes32 capability() {
    return capability;
  }

  /**
   * The kind that names this as its model: embeddings, unless it is another's capability or {@link
   * ModelNames#answers}.
   */
  public static Workload ofModel(Bytes32 model) {
    return Arrays.stream(values())
        .filter(value -> value.capability().equals(model))
        .findFirst()
        .orElse(ModelNames.answers(model) ? CHAT : EMBEDDINGS);
  }

  /** Refuses what no version knows. */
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
