package network.assay.oracle.inference.embeddings;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import network.assay.oracle.inference.workload.Fields;

/**
 * A request to {@code /v1/rerank}, in the format of Cohere and Jina.
 *
 * @param topN how many results to return. Every document is scored and paid.
 * @param documentTokensMax where each document is cut, before the model's own limit applies
 * @param mayCut whether a query and a document may be cut to the model's limit
 */
public record RerankRequest(
    String query,
    List<String> documents,
    int topN,
    boolean returnsDocuments,
    int documentTokensMax,
    boolean mayCut) {
  public static final String DOCUMENTS = "documents";

  /** A framed pair has at most this many special tokens. */
  private static final int SPECIAL_TOKENS = 4;

  /** Other fields are ignored. */
  public static RerankRequest parse(byte[] body) {
    Fields request = new Fields(EmbeddingRequest.read(body), "");
    Fields query = request.get("query");
    if (query.node().stringValue("").isBlank()) {
      throw query.refuse("must be a text");
    }
    List<String> fields = request.get("rank_fields").items(64).stream().map(Fields::text).toList();
    List<String> documents =
        request.get(DOCUMENTS).items(EmbeddingRequest.INPUTS_MAX).stream()
            .map(each -> text(each, fields))
            .toList();
    if (documents.isEmpty()) {
      throw request.get(DOCUMENTS).refuse("must hold at least one text");
    }
    return new RerankRequest(
        query.node().stringValue(),
        documents,
        limit(request.get("top_n")),
        request.get("return_documents").flag(true),
        limit(request.get("max_tokens_per_doc")),
        Truncation.isAllowed(request.node()));
  }

  /** A document is a text, or an object whose named fields are read. */
  private static String text(Fields document, List<String> rankFields) {
    if (document.node().isString()) {
      return document.node().stringValue();
    }
    List<String> texts =
        (rankFields.isEmpty() ? List.of("text") : rankFields)
            .stream()
                .flatMap(name -> document.node().path(name).stringValueOpt().stream())
                .toList();
    if (texts.isEmpty()) {
      throw document.refuse(
          "must be a string, or an object with a text in \"text\" or in its \"rank_fields\"");
    }
    return String.join("\n", texts);
  }

  private static int limit(Fields field) {
    return field.isAbsent() ? Integer.MAX_VALUE : (int) field.integer(1, Integer.MAX_VALUE);
  }

  /** A token has at least one byte, and the model reads the query once for each document. */
  public long tokensMax() {
    long perDocument = (long) query.getBytes(UTF_8).length + SPECIAL_TOKENS;
    return documents.stream().mapToLong(text -> perDocument + text.getBytes(UTF_8).length).sum();
  }
}
