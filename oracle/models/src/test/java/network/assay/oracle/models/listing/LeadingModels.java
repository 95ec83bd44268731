package network.assay.oracle.models.listing;

import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The most used open chat models of August 2026, with the parsers and precision that vLLM's recipes
 * give for them. Their weights have never run here. Kimi and MiMo need their own code as published,
 * so their rows apply only to a copy that does not.
 */
record LeadingModels(String name, String architecture, String quantization, Parsers parsers) {
  static List<LeadingModels> all() {
    return """
    DeepSeek V4 Flash,DeepseekV4ForCausalLM,fp8,deepseek_v4,deepseek_v4
    Tencent Hy3,HYV3ForCausalLM,,hy_v3,hy_v3
    MiMo-V2.5,MiMoV2OmniForCausalLM,fp8,mimo,mimo
    GLM-5.2,GlmMoeDsaForCausalLM,fp8,glm47,glm45
    Nemotron 3 Ultra,NemotronHForCausalLM,,qwen3_coder,nemotron_v3
    DeepSeek V4 Pro,DeepseekV4ForCausalLM,fp8,deepseek_v4,deepseek_v4
    MiniMax M3,MiniMaxM3SparseForConditionalGeneration,,minimax_m3,minimax_m3
    Laguna S 2.1,LagunaForCausalLM,,poolside_v1,poolside_v1
    Kimi K3,KimiK3ForConditionalGeneration,mxfp4,kimi_k3,kimi_k3
    Step 3.7 Flash,Step3p7ForConditionalGeneration,,step3p5,step3p5
    gpt-oss-120b,GptOssForCausalLM,mxfp4,openai,openai_gptoss
    Gemma 4 31B,Gemma4ForConditionalGeneration,,gemma4,gemma4
    Qwen3.6-35B,Qwen3_5MoeForConditionalGeneration,,qwen3_coder,qwen3
    """
        .lines()
        .map(line -> line.split(","))
        .map(row -> new LeadingModels(row[0], row[1], row[2], new Parsers(row[3], row[4])))
        .toList();
  }

  ObjectNode config() {
    ObjectNode config = JsonNodeFactory.instance.objectNode().put("dtype", "bfloat16");
    config.putArray("architectures").add(architecture);
    if (!quantization.isEmpty()) {
      config.putObject("quantization_config").put("quant_method", quantization);
    }
    return config;
  }
}
