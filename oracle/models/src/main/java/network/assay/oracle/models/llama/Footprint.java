package network.assay.oracle.models.llama;

import java.util.Locale;

/**
 * An estimate of the memory that llama.cpp needs for a model.
 *
 * @param fixedBytes the weights and the compute buffers
 * @param tokenBytes the KV cache of one token
 */
public record Footprint(long fixedBytes, long tokenBytes) {
  public long bytes(long tokens) {
    return fixedBytes + tokens * tokenBytes;
  }

  /** A size for people, such as "4.3 GB". */
  public static String text(long bytes) {
    return String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
  }
}
