package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.agent.engines.Engines;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.inference.embeddings.RerankRequest;
import network.assay.oracle.inference.embeddings.Vectors;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.listing.Rounding;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares a reranker's scores with those of sentence-transformers, and audits honest and 4-bit
 * responses. None of the requests took part in the calibration.
 */
final class RerankAccuracy {
  private static final int REQUESTS = 100;
  private static final int DOCUMENTS_MAX = 6;
  private static final int CHEAT_GOAL = 95;
  private static final double BILLION = 1e9;
  private static final String WEIGHTS = "model.safetensors";
  private static final List<String> TOPICS =
      List.of(
          "volcanoes",
          "chess openings",
          "honey bees",
          "the price of tea",
          "sailing at night",
          "old railways",
          "glaciers");

  private final LocalModel model;
  private final Results results = Results.empty();
  private final List<Call> calls =
      IntStream.range(0, REQUESTS).mapToObj(RerankAccuracy::request).toList();

  RerankAccuracy(LocalModel model) {
    this.model = model;
  }

  /**
   * One in six has a single document, which is the hardest case for an audit. Some pairs are cut.
   */
  private static Call request(int number) {
    Random random = new Random(number);
    String topic = TOPICS.get(number % TOPICS.size());
    String query =
        ("What did report " + number + " find about " + topic + "? ")
            .repeat(number % 25 == 7 ? 40 : 1);
    List<String> documents = new ArrayList<>();
    while (documents.size() <= number % DOCUMENTS_MAX) {
      String finding =
          "Report %d found that %s changed by %d percent. "
              .formatted(
                  number + random.nextInt(2),
                  random.nextBoolean() ? topic : pick(TOPICS, random),
                  random.nextInt(90));
      documents.add(
          random.nextInt(3) == 0
              ? pick(EmbeddingAccuracy.TEXTS, random)
              : finding.repeat(1 + random.nextInt(4)));
    }
    return new Call(
        JsonMapper.shared().writeValueAsBytes(Map.of("query", query, "documents", documents)),
        Bytes32.ZERO);
  }

  private static String pick(List<String> texts, Random random) {
    return texts.get(random.nextInt(texts.size()));
  }

  Results measure(Path scratch, Progress progress) throws IOException, InterruptedException {
    List<Answer> honest = answers(model);
    try (Auditor auditor = AuditorFactory.open(model, RerunOptions.cpu(1))) {
      goal(
          BenchReport.Goal.atMost(
              "reranker: honest responses of 100 that do not pass",
              REQUESTS - count(auditor, honest, Finding::holds),
              0,
              "responses"));
      long caught =
          count(auditor, answers(fourBit(scratch, progress)), Finding.Rejected.class::isInstance);
      goal(
          BenchReport.Goal.atLeast(
              "reranker: responses of 100 with 4-bit weights that fail",
              caught,
              CHEAT_GOAL,
              "responses"));
    }
    compareWithPeer(honest);
    return results;
  }

  private void goal(BenchReport.Goal goal) {
    results.figures().put(goal.name(), goal.value());
    results.goals().add(goal);
  }

  private List<Answer> answers(LocalModel served) {
    try (Engine engine = Engines.open(served, new EngineOptions(1, 2))) {
      return calls.stream().map(call -> engine.answer(call, _ -> {}, () -> false)).toList();
    }
  }

  private long count(Auditor auditor, List<Answer> answers, Predicate<Finding> counted) {
    return IntStream.range(0, REQUESTS)
        .mapToObj(i -> auditor.audit(calls.get(i), answers.get(i)))
        .filter(counted)
        .count();
  }

  /** The published model with the values of 4-bit weights. */
  private LocalModel fourBit(Path scratch, Progress progress) throws IOException {
    Manifest.Source source = model.manifest().source();
    Path folder = Files.createDirectories(scratch.resolve("four-bit"));
    Hub hub = new Hub(System.getenv());
    for (ModelFile file : source.files()) {
      Path published =
          hub.file(
              source.repository(), source.revision(), file.path(), file.bytes(), progress::say);
      if (file.path().equals(WEIGHTS)) {
        Rounding.FOUR_BIT.copy(published, folder.resolve(WEIGHTS));
      } else {
        Files.copy(published, folder.resolve(file.path()));
      }
    }
    return new ModelImport(new ModelStore(scratch.resolve("store")))
        .run(folder.toString(), Optional.empty(), progress::say);
  }

  private void compareWithPeer(List<Answer> honest) throws IOException, InterruptedException {
    String name = "reranker: largest distance to sentence-transformers";
    long band = Math.round(model.manifest().band(Manifest.DISTANCE) * BILLION);
    Manifest.Source source = model.manifest().source();
    List<List<String>> pairs = calls.stream().flatMap(RerankAccuracy::pairs).toList();
    SentenceTransformers library = SentenceTransformers.defaults();
    Optional<JsonNode> peer =
        library.run(
            "reference_scores.py",
            Map.of("model", source.repository(), "revision", source.revision(), "pairs", pairs));
    if (peer.isEmpty()) {
      results.peers().put("reranker", library.whyMissing());
      results
          .goals()
          .add(
              new BenchReport.Goal(
                  name + " (not measured)", 0, band, "billionths of a logit", false));
      return;
    }
    Iterator<JsonNode> expected = peer.get().path("logits").iterator();
    double largest = 0;
    for (Answer answer : honest) {
      for (float logit : Vectors.decode(answer.output(), 0, answer.output().length / Float.BYTES)) {
        largest = Math.max(largest, Math.abs(logit - expected.next().doubleValue()));
      }
    }
    results.figures().put("reranker: pairs", (long) pairs.size());
    results
        .peers()
        .put(
            "reranker",
            "sentence-transformers "
                + peer.get().path("version").asString()
                + " on the CPU, in this run");
    goal(
        BenchReport.Goal.atMost(
            name, (long) Math.ceil(largest * BILLION), band, "billionths of a logit"));
  }

  private static Stream<List<String>> pairs(Call call) {
    RerankRequest request = RerankRequest.parse(call.body());
    return request.documents().stream().map(document -> List.of(request.query(), document));
  }
}
