package network.assay.oracle.models.embeddings.convert;

import java.nio.file.Path;
import java.util.List;

/** What an encoder was trained for. */
public enum EncoderKind {
  /** Gives a vector for one text. */
  EMBEDDINGS,
  /** Classifies a pair of texts. Its token vectors are no useful embeddings. */
  RERANKER;

  /** Decides from the configuration. A model with a pooling module embeds, whatever it began as. */
  public static EncoderKind of(Path source, List<String> selected) {
    Repository repository = new Repository(source, selected);
    boolean classifies =
        repository
            .json("config.json")
            .at("/architectures/0")
            .stringValue("")
            .endsWith("ForSequenceClassification");
    boolean pools =
        repository
            .optionalJson("modules.json")
            .valueStream()
            .anyMatch(module -> module.path("type").stringValue("").endsWith("Pooling"));
    String declared =
        repository
            .optionalJson("config_sentence_transformers.json")
            .path("model_type")
            .stringValue("");
    return declared.equals("CrossEncoder") || (classifies && !pools) ? RERANKER : EMBEDDINGS;
  }
}
