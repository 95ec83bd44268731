package network.assay.testchain.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.ChatServing;
import org.junit.jupiter.api.Test;

class SharedAuditorsTest {
  private static final ModelFile WEIGHTS = new ModelFile("model.gguf", "a".repeat(64), 9);

  private int selfTests;
  private final SharedAuditors auditors =
      new SharedAuditors((_, _) -> {
        selfTests++;
        return answering(Auditor.class, "unused");
      });

  @Test
  void oraclesWithOneServerTestItOnce() {
    open(Optional.of("http://127.0.0.1:8000"));
    open(Optional.of("http://127.0.0.1:8000"));
    assertThat(selfTests).isEqualTo(1);

    open(Optional.of("http://127.0.0.1:8001"));
    assertThat(selfTests).isEqualTo(2);
  }

  @Test
  void eachOracleTestsAnEngineOfItsOwn() {
    open(Optional.empty());
    open(Optional.empty());

    assertThat(selfTests).isEqualTo(2);
  }

  private void open(Optional<String> server) {
    var source = new Manifest.Source("acme/model", "c".repeat(40), List.of(WEIGHTS));
    var files = Map.of(Manifest.WEIGHTS, WEIGHTS, Manifest.TOKENIZER, WEIGHTS);
    var bands = Map.of(Manifest.DISTANCE, 0.3);
    var manifest =
        new Manifest("model", "chat", "BF16", 8192, source, files, Map.of(), bands, Map.of());
    var engines = answering(AuditorFactory.Engines.class, server.map(ChatServing.Vllm::at));
    var _ = auditors.open(new LocalModel(manifest, Map.of()), engines);
  }

  /** A stand-in whose methods all return the same value. */
  private static <T> T answering(Class<T> type, Object value) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> value));
  }
}
