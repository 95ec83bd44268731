package network.assay.oracle.verify.attest;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The values that were read from evidence, for policies and for display. They can be trusted only
 * if the evidence was accepted.
 *
 * @param reportData the user data that the evidence carries, if the family has any
 * @param measurements lower-case hex values by name, such as "mrtd", "rtmr0" or "pcr0"
 * @param identity hex or text values by name, such as "ppid", "fmspc" or "chip-id"
 * @param debug whether the TEE ran in debug mode; empty if the family does not report it
 * @param signedBy the SHA-256 of the chain's pinned root certificate, in lower-case hex
 * @param validFrom the start of the period in which all certificates and collateral are valid
 * @param validUntil the end of that period
 */
public record Facts(
    Optional<byte[]> reportData,
    Map<String, String> measurements,
    Map<String, String> identity,
    Optional<Boolean> debug,
    Optional<String> signedBy,
    Optional<Instant> validFrom,
    Optional<Instant> validUntil) {

  public Facts {
    measurements = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(measurements));
    identity = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(identity));
  }

  public static Facts none() {
    return new Builder().build();
  }

  public static final class Builder {
    private Optional<byte[]> reportData = Optional.empty();
    private final Map<String, String> measurements = new LinkedHashMap<>();
    private final Map<String, String> identity = new LinkedHashMap<>();
    private Optional<Boolean> debug = Optional.empty();
    private Optional<String> signedBy = Optional.empty();
    private Optional<Instant> validFrom = Optional.empty();
    private Optional<Instant> validUntil = Optional.empty();

    @CanIgnoreReturnValue
    public Builder reportData(byte[] bytes) {
      reportData = Optional.of(bytes);
      return this;
    }

    @CanIgnoreReturnValue
    public Builder measurement(String name, String hex) {
      measurements.put(name, hex);
      return this;
    }

    /** Adds a value that identifies the platform or a component's version. */
    @CanIgnoreReturnValue
    public Builder identity(String name, String value) {
      identity.put(name, value);
      return this;
    }

    @CanIgnoreReturnValue
    public Builder debug(boolean on) {
      debug = Optional.of(on);
      return this;
    }

    @CanIgnoreReturnValue
    public Builder signedBy(String sha256) {
      signedBy = Optional.of(sha256);
      return this;
    }

    /** Narrows the validity period to its overlap with the given period. */
    @CanIgnoreReturnValue
    public Builder valid(Instant from, Instant until) {
      validFrom = Optional.of(validFrom.filter(old -> old.isAfter(from)).orElse(from));
      validUntil = Optional.of(validUntil.filter(old -> old.isBefore(until)).orElse(until));
      return this;
    }

    public Facts build() {
      return new Facts(reportData, measurements, identity, debug, signedBy, validFrom, validUntil);
    }
  }
}
