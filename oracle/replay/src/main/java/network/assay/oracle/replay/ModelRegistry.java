package network.assay.oracle.replay;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;

/**
 * The models that this build can run if their files are present. The list is fixed, because weights
 * fetched by name could be replaced by a third party, and would then decide verdicts.
 */
public final class ModelRegistry {

  private static final String TOKENIZER_SHA256 =
      "da0e79933b9ed51798a3ae27893d3c5fa4a201126cef75586296df9b4d2c62a0";

  /** A model for sentence embeddings of 384 dimensions, in single precision. */
  public static final ModelId MINI_LM_FP32 =
      new ModelId(
          "all-MiniLM-L6-v2",
          "fp32",
          "759c3cd2b7fe7e93933ad23c4c9181b7396442a2ed746ec7c1d46192c469c46e",
          TOKENIZER_SHA256,
          "/all-minilm-l6-v2.onnx",
          "/all-minilm-l6-v2-tokenizer.json");

  /**
   * The same weights for providers that use tensor cores. Operands of matrix products are rounded
   * to fp16 or bf16, and the rest is single precision. More precise results also pass.
   */
  public static final ModelId MINI_LM_FP16 = MINI_LM_FP32.in("fp16");

  public static final ModelId MINI_LM_BF16 = MINI_LM_FP32.in("bf16");

  /**
   * MiniLM with 8-bit weights, in a quarter of the memory. No error tolerance is defined for it, so
   * oracles cannot verify its results. It represents the cheap model that a cheating provider might
   * run in place of fp32, which the fp32 check must detect.
   */
  public static final ModelId MINI_LM_INT8 =
      new ModelId(
          "all-MiniLM-L6-v2-int8",
          "int8",
          "afdb6f1a0e45b715d0bb9b11772f032c399babd23bfc31fed1c170afc848bdb1",
          TOKENIZER_SHA256,
          "/all-minilm-l6-v2-q.onnx",
          "/all-minilm-l6-v2-q-tokenizer.json");

  /**
   * An embedding model for search, with twice MiniLM's layers and 133 MB of weights. Inputs begin
   * with "query: " or "passage: ". Its files are not bundled; see {@link ModelFiles}.
   */
  public static final ModelId E5_SMALL_FP32 =
      new ModelId(
          "e5-small-v2",
          "fp32",
          "b2a43b66f7f9b6f29643a21340ad7c03d2d91e6bd5d43429a77799a9ee880eb0",
          "d241a60d5e8f04cc1b2b3e9ef7a4921b27bf526d9f6050ab90f9267a1f9e5c66",
          "/e5-small-v2.onnx",
          "/e5-small-v2-tokenizer.json");

  /**
   * A chat model of half a million parameters that answers questions about Assay, for development
   * networks. The folder {@code guide} of this module shows how it is trained.
   */
  public static final ModelId GUIDE =
      new ModelId(
          "assay-guide",
          "fp32",
          "17382f949e04286b83141a58cb33087ba287d953cc19728ae51eb51071a0ac30",
          "9941b53d2e56a8a41b6b4104aeb7c6b2e0508f4b793aad3a16ceafe65fa33b00",
          "/network/assay/oracle/replay/assay-guide.onnx",
          "/network/assay/oracle/replay/assay-guide-tokenizer.json");

  private static final List<ModelId> KNOWN =
      List.of(MINI_LM_FP32, MINI_LM_FP16, MINI_LM_BF16, MINI_LM_INT8, E5_SMALL_FP32, GUIDE);

  private ModelRegistry() {}

  public static List<ModelId> known() {
    return KNOWN;
  }

  /** Returns the known models whose files are on this machine. */
  public static List<ModelId> available() {
    return KNOWN.stream().filter(ModelFiles::areThere).toList();
  }

  public static Optional<ModelId> byName(String name) {
    return KNOWN.stream().filter(model -> model.name().equals(name)).findFirst();
  }

  public static Optional<ModelId> byHash(Bytes32 modelHash) {
    return KNOWN.stream().filter(model -> model.modelHash().equals(modelHash)).findFirst();
  }
}
