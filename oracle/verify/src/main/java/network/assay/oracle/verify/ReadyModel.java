package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.oracle.verify.work.Band;

/** Finds the model that a specification names, if this oracle can verify with it. */
final class ReadyModel {
  private ReadyModel() {}

  /**
   * Returns the model if it is usable, and adds the MODEL check's result to the findings.
   *
   * @param models looks up a model by hash, and throws IllegalStateException if it cannot load it
   * @param precision returns the precision in which a model runs
   */
  static <M> Optional<M> find(
      JobSpec spec,
      Function<Bytes32, Optional<M>> models,
      Function<M, String> precision,
      List<Checked> findings) {
    Optional<M> model;
    try {
      model = models.apply(spec.model());
    } catch (IllegalStateException cannotLoad) {
      findings.add(
          new Checked(Check.MODEL, Finding.inconclusive("the model: " + cannotLoad.getMessage())));
      return Optional.empty();
    }
    Finding finding = runnable(spec, model.map(precision));
    findings.add(new Checked(Check.MODEL, finding));
    return finding.holds() ? model : Optional.empty();
  }

  private static Finding runnable(JobSpec spec, Optional<String> precision) {
    if (precision.isEmpty()) {
      return Finding.inconclusive("a registered model with hash " + spec.model());
    }
    if (!precision.get().equals(spec.precision())) {
      return Finding.inconclusive(
          "a specification in its model's precision, "
              + precision.get()
              + "; it has "
              + spec.precision());
    }
    return Band.of(spec.precision()).isEmpty()
        ? Finding.inconclusive("a band for precision " + spec.precision())
        : Finding.accepted("model " + spec.model() + " in " + spec.precision());
  }
}
