package network.assay.testchain.bench.cheats.work;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.models.llama.Rerun;
import network.assay.oracle.verify.work.ModelRunner;

/** The real models, each of which runs a given input only once. */
public final class CachedModels implements ModelRunner {
  private final ModelRunner real;
  private final Map<Bytes32, Optional<Model>> models = new HashMap<>();

  public CachedModels(ModelRunner real) {
    this.real = real;
  }

  @Override
  public Optional<Model> model(Bytes32 modelHash) {
    return models.computeIfAbsent(modelHash, _ -> real.model(modelHash).map(Cached::new));
  }

  @Override
  public Optional<Talker> talker(Bytes32 modelHash) {
    return real.talker(modelHash);
  }

  @Override
  public Optional<Program> program(Bytes32 id) {
    return Optional.of(new ProgramKind());
  }

  private static final class Cached implements Model {
    private final Model real;
    private final Map<String, Rerun> runs = new HashMap<>();

    Cached(Model real) {
      this.real = real;
    }

    @Override
    public String precision() {
      return real.precision();
    }

    @Override
    public int dimensions() {
      return real.dimensions();
    }

    @Override
    public int tokens(String passage) {
      return run(passage).rows().length;
    }

    @Override
    public Rerun run(String passage) {
      return runs.computeIfAbsent(passage, real::run);
    }
  }
}
