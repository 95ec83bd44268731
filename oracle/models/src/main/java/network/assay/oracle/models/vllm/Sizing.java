package network.assay.oracle.models.vllm;

import java.util.Locale;

/**
 * The simultaneous requests and the context that a command has chosen for a model.
 *
 * @param reason whole sentences
 */
public record Sizing(int slots, int contextTokens, String reason) {
  public String summary() {
    return String.format(
        Locale.ROOT, "%d slots of up to %,d tokens. %s", slots, contextTokens, reason);
  }
}
