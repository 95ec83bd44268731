package network.assay.oracle.models.gguf;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * A GGUF file with a model's vocabulary and chat template, and one narrow layer of zeros as
 * weights. llama-server starts on it and tokenises exactly as it does for the real model.
 */
final class TokenizerModel {
  private static final int WIDTH = 32;
  private static final int VOCABULARY_MAX = 1 << 21;

  private TokenizerModel() {}

  static void write(GgufMetadata weights, int contextTokens, Path file) throws IOException {
    int vocabulary =
        weights
            .arrayLength("tokenizer.ggml.tokens")
            .filter(size -> size > 0 && size <= VOCABULARY_MAX)
            .orElseThrow(() -> new ModelException("The GGUF file has no valid vocabulary."));
    GgufMetadata metadata =
        new GgufMetadata()
            .putString("general.architecture", "llama")
            .putAll(weights, "general.name") // llama.cpp adjusts some special tokens by this name.
            .putInteger("llama.context_length", contextTokens)
            .putInteger("llama.embedding_length", WIDTH)
            .putInteger("llama.block_count", 1)
            .putInteger("llama.feed_forward_length", WIDTH)
            .putInteger("llama.attention.head_count", 1)
            .putFloat("llama.attention.layer_norm_rms_epsilon", 1e-5)
            .putAll(weights, "tokenizer.");
    List<GgufWriter.Tensor> tensors = new ArrayList<>(List.of(zeros("token_embd", vocabulary)));
    for (String norm : List.of("output_norm", "blk.0.attn_norm", "blk.0.ffn_norm")) {
      tensors.add(GgufWriter.Tensor.vector(norm + ".weight", new float[WIDTH]));
    }
    for (String matrix :
        List.of("attn_q", "attn_k", "attn_v", "attn_output", "ffn_gate", "ffn_up", "ffn_down")) {
      tensors.add(zeros("blk.0." + matrix, WIDTH));
    }
    GgufWriter.write(file, metadata, tensors);
  }

  private static GgufWriter.Tensor zeros(String name, int rows) {
    MemorySegment content = MemorySegment.ofArray(new byte[rows * WIDTH * Short.BYTES]);
    return new GgufWriter.Tensor(
        name + ".weight", "F16", new long[] {rows, WIDTH}, List.of(content));
  }
}
