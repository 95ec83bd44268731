package network.assay.oracle.models.gguf;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.safetensors.SafeTensors;

/** Renames and reorders the tensors of a Llama-family model for llama.cpp. */
final class LlamaTensors {
  private final LlamaConfig config;
  private final SafeTensors weights;
  private final Set<String> unused;
  private final List<GgufWriter.Tensor> tensors = new ArrayList<>();

  private LlamaTensors(LlamaConfig config, SafeTensors weights) {
    this.config = config;
    this.weights = weights;
    this.unused = new TreeSet<>(weights.names());
  }

  /** The tensors in a fixed order. They point into the weights, which must stay open. */
  static List<GgufWriter.Tensor> of(LlamaConfig config, SafeTensors weights) {
    return new LlamaTensors(config, weights).collect();
  }

  private List<GgufWriter.Tensor> collect() {
    long width = config.size("hidden_size");
    config
        .ropeFactors()
        .ifPresent(factors -> tensors.add(GgufWriter.Tensor.vector("rope_freqs.weight", factors)));
    add("model.embed_tokens", "token_embd", config.size("vocab_size"), width);
    for (int layer = 0; layer < config.size("num_hidden_layers"); layer++) {
      addLayer("model.layers." + layer + ".", "blk." + layer + ".", width);
    }
    add("model.norm", "output_norm", width);
    if (!config.tiesEmbeddings()) {
      add("lm_head", "output", config.size("vocab_size"), width);
    }
    unused.removeIf(name -> name.equals("lm_head.weight") || name.endsWith(".rotary_emb.inv_freq"));
    if (!unused.isEmpty()) {
      throw GgufConversion.unsupported("the tensor " + unused.iterator().next());
    }
    return tensors;
  }

  private void addLayer(String from, String to, long width) {
    long queries = (long) config.size("num_attention_heads") * config.headSize();
    long keys = (long) config.keyValueHeads() * config.headSize();
    long inner = config.size("intermediate_size");
    add(from + "input_layernorm", to + "attn_norm", width);
    add(from + "self_attn.q_proj", to + "attn_q", queries, width);
    add(from + "self_attn.k_proj", to + "attn_k", keys, width);
    add(from + "self_attn.v_proj", to + "attn_v", keys, width);
    add(from + "self_attn.o_proj", to + "attn_output", width, queries);
    if (unused.contains(from + "self_attn.q_norm.weight")) {
      add(from + "self_attn.q_norm", to + "attn_q_norm", config.headSize());
      add(from + "self_attn.k_norm", to + "attn_k_norm", config.headSize());
    }
    add(from + "post_attention_layernorm", to + "ffn_norm", width);
    add(from + "mlp.gate_proj", to + "ffn_gate", inner, width);
    add(from + "mlp.up_proj", to + "ffn_up", inner, width);
    add(from + "mlp.down_proj", to + "ffn_down", width, inner);
  }

  /** Adds a module's weight, and its bias if it has one. */
  private void add(String from, String to, long... shape) {
    boolean interleave =
        config.interleavesRope() && (to.endsWith(".attn_q") || to.endsWith(".attn_k"));
    tensors.add(tensor(from + ".weight", to + ".weight", shape, interleave));
    if (unused.contains(from + ".bias")) {
      tensors.add(tensor(from + ".bias", to + ".bias", new long[] {shape[0]}, interleave));
    }
  }

  private GgufWriter.Tensor tensor(String from, String to, long[] shape, boolean interleave) {
    if (!Arrays.equals(weights.shape(from), shape)) {
      throw new ModelException(
          "The tensor %s has shape %s, but config.json implies %s."
              .formatted(from, Arrays.toString(weights.shape(from)), Arrays.toString(shape)));
    }
    unused.remove(from);
    GgufWriter.Tensor plain =
        shape.length == 1
            ? GgufWriter.Tensor.vector(to, weights.floats(from))
            : new GgufWriter.Tensor(to, weights.dtype(from), shape, List.of(weights.raw(from)));
    return interleave
        ? new GgufWriter.Tensor(
            to, plain.dtype(), shape, interleaved(plain.parts().getFirst(), shape[0]))
        : plain;
  }

  /** Within each head, alternates the rows of the first and the second half. */
  private List<MemorySegment> interleaved(MemorySegment content, long rows) {
    long rowBytes = content.byteSize() / rows;
    int head = config.headSize();
    List<MemorySegment> parts = new ArrayList<>();
    for (long row = 0; row < rows; row++) {
      long inHead = row % head;
      long source = row - inHead + inHead / 2 + (inHead % 2) * (head / 2);
      parts.add(content.asSlice(source * rowBytes, rowBytes));
    }
    return parts;
  }
}
