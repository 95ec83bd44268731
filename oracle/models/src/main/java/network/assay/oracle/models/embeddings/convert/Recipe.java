package network.assay.oracle.models.embeddings.convert;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * What a repository's configuration files say about the way from a text to its vector.
 *
 * @param denseFiles the weights of the dense steps, by role
 */
record Recipe(Settings settings, int contextTokens, Map<String, String> denseFiles) {
  static Recipe read(EncoderKind kind, Repository repository) {
    JsonNode config = repository.json("config.json");
    if (kind == EncoderKind.RERANKER) {
      return new Recipe(Classifier.settings(config), contextTokens(repository, config), Map.of());
    }
    List<Repository.Module> modules = repository.modules();
    JsonNode poolingConfig =
        modules.isEmpty()
            ? JsonNodeFactory.instance.objectNode()
            : repository.json(modules.getFirst().path() + "/config.json");
    List<Pooling> pooling = Pooling.selectedBy(poolingConfig);
    int dimensions =
        pooling.size() * Repository.size(config, "hidden_size", "dim", "d_model", "n_embd");
    List<Settings.Step> steps = new ArrayList<>();
    Map<String, String> denseFiles = new TreeMap<>();
    for (Repository.Module module : modules.stream().skip(1).toList()) {
      if (module.type().equals("Normalize")) {
        steps.add(Settings.Step.NORMALIZE);
      } else if (module.type().equals("Dense")) {
        JsonNode dense = repository.json(module.path() + "/config.json");
        denseFiles.put(Settings.denseRole(steps.size()), module.path() + "/model.safetensors");
        steps.add(denseStep(dense));
        dimensions = Repository.size(dense, "out_features");
      } else {
        throw new ModelException(
            "The sentence-transformers module " + module.type() + " is not supported.");
      }
    }
    boolean lowercase =
        repository
            .optionalJson("sentence_bert_config.json")
            .path("do_lower_case")
            .booleanValue(false);
    int vocabulary = Repository.size(config, "vocab_size");
    String prompt = prompt(repository, poolingConfig);
    Settings settings = new Settings(dimensions, vocabulary, pooling, steps, lowercase, prompt);
    return new Recipe(settings, contextTokens(repository, config), denseFiles);
  }

  private static Settings.Step denseStep(JsonNode dense) {
    String activation = dense.path("activation_function").stringValue("Tanh");
    return switch (activation.substring(activation.lastIndexOf('.') + 1)) {
      case "Identity" -> Settings.Step.DENSE;
      case "Tanh" -> Settings.Step.DENSE_TANH;
      default ->
          throw new ModelException("The activation function " + activation + " is not supported.");
    };
  }

  /** The prompt that sentence-transformers applies unless its caller names another. */
  private static String prompt(Repository repository, JsonNode poolingConfig) {
    JsonNode model = repository.optionalJson("config_sentence_transformers.json");
    String prompt =
        model
            .path("prompts")
            .path(model.path("default_prompt_name").stringValue(""))
            .stringValue("");
    if (!prompt.isEmpty() && !poolingConfig.path("include_prompt").booleanValue(true)) {
      throw new ModelException(
          "Models that exclude their default prompt from pooling are not supported.");
    }
    return prompt;
  }

  private static int contextTokens(Repository repository, JsonNode config) {
    JsonNode tokenizer = repository.optionalJson("tokenizer_config.json");
    if (tokenizer.path("truncation_side").stringValue("right").equals("left")) {
      throw new ModelException("Models that truncate the start of a text are not supported.");
    }
    int declared =
        repository.optionalJson("sentence_bert_config.json").path("max_seq_length").intValue(0);
    int wanted =
        declared > 0 ? declared : tokenizer.path("model_max_length").intValue(Integer.MAX_VALUE);
    int positions =
        declared > 0 && !config.has("max_position_embeddings")
            ? declared
            : Repository.size(config, "max_position_embeddings", "n_positions");
    return Math.min(
        wanted, positions - Architecture.of(config).map(Architecture::firstPosition).orElse(0));
  }
}
