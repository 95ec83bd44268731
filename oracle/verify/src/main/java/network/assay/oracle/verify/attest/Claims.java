package network.assay.oracle.verify.attest;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.List;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Claim.Outcome;

/**
 * An ordered list of claims (named attestation checks). The first failing claim determines the
 * rejection's reason, so a verifier runs its most important checks first, and always in the same
 * order. Not thread-safe.
 */
public final class Claims {

  /** The limit on claims, well above a GPU's 64 measurements or an event log's 24 registers. */
  public static final int COUNT_MAX = 256;

  private final List<Claim> claims = new ArrayList<>(32);

  @CanIgnoreReturnValue
  public Claims holds(String name, String got, String want) {
    return add(new Claim(name, Outcome.HOLDS, got, want));
  }

  @CanIgnoreReturnValue
  public Claims fails(String name, String got, String want) {
    return add(new Claim(name, Outcome.FAILS, got, want));
  }

  @CanIgnoreReturnValue
  public Claims check(String name, boolean holds, String got, String want) {
    return add(new Claim(name, holds ? Outcome.HOLDS : Outcome.FAILS, got, want));
  }

  /** Records a check that could not run because {@code want} is missing. */
  @CanIgnoreReturnValue
  public Claims missing(String name, String want) {
    return add(new Claim(name, Outcome.MISSING, "nothing", want));
  }

  @CanIgnoreReturnValue
  public Claims addAll(List<Claim> others) {
    others.forEach(this::add);
    return this;
  }

  @CanIgnoreReturnValue
  private Claims add(Claim claim) {
    if (claims.size() >= COUNT_MAX) {
      throw new AttestException("TOO_MANY_CLAIMS", "more than " + COUNT_MAX, "at most that");
    }
    claims.add(claim);
    return this;
  }

  public List<Claim> list() {
    return List.copyOf(claims);
  }

  /** Whether nothing failed so far; missing claims do not count as failed. */
  public boolean noneFails() {
    for (Claim claim : claims) {
      if (claim.outcome() == Outcome.FAILS) {
        return false;
      }
    }
    return true;
  }

  /**
   * Combines the claims into one finding. It is rejected if any claim fails, inconclusive if any is
   * missing or there are no claims, and otherwise accepted.
   */
  public Finding finding() {
    return finding(claims);
  }

  public static Finding finding(List<Claim> claims) {
    List<String> missing = new ArrayList<>();
    for (Claim claim : claims) {
      if (claim.outcome() == Outcome.FAILS) {
        return new Finding.Rejected(claim.reason(), claim.got(), claim.want());
      }
      if (claim.outcome() == Outcome.MISSING) {
        missing.add(claim.name() + ": " + claim.want());
      }
    }
    if (claims.isEmpty()) {
      return Finding.inconclusive("any check at all");
    }
    return missing.isEmpty()
        ? Finding.accepted(claims.size() + " checks hold")
        : Finding.inconclusive(String.join("; ", missing));
  }
}
