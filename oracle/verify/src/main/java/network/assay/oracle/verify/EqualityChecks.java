package network.assay.oracle.verify;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A chain of equality checks, in which the first mismatch becomes the finding. */
final class EqualityChecks {

  private final @Nullable Finding difference;

  private EqualityChecks(@Nullable Finding difference) {
    this.difference = difference;
  }

  static EqualityChecks start() {
    return new EqualityChecks(null);
  }

  EqualityChecks and(String reason, Object got, Object want) {
    return difference != null || got.equals(want)
        ? this
        : new EqualityChecks(Finding.rejected(reason, got, want));
  }

  /** Runs expensive comparisons, unless an earlier comparison failed. */
  EqualityChecks andThen(Supplier<EqualityChecks> more) {
    return difference != null ? this : more.get();
  }

  /** Returns the first mismatch, or else an accepted finding with this description. */
  Finding finding(String accepted) {
    return difference != null ? difference : Finding.accepted(accepted);
  }
}
