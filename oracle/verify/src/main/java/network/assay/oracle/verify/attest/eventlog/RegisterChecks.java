package network.assay.oracle.verify.attest.eventlog;

import java.util.Arrays;
import java.util.Map;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Hashes;

/** Checks that replaying a log gives the quoted value of every register that the log extends. */
public final class RegisterChecks {
  private RegisterChecks() {}

  /** Compares the log with a quote's PCRs. A PCR that the log extends must have been quoted. */
  public static void pcrs(
      Claims claims, EventLog log, HashAlgorithm bank, Map<Integer, byte[]> quoted) {
    if (!log.algorithms().contains(bank)) {
      claims.fails(
          "eventlog.bank", log.algorithms().toString(), "digests of the quoted " + bank.title());
      return;
    }
    compare(claims, "eventlog.pcr", 0, Replay.registers(log, bank, false), quoted);
    data(claims, log, bank);
  }

  /** Whether replaying the log gives the quoted value of every PCR that the log extends. */
  public static boolean explains(EventLog log, HashAlgorithm bank, Map<Integer, byte[]> quoted) {
    return Replay.registers(log, bank, false).entrySet().stream()
        .allMatch(register ->
            quoted.containsKey(register.getKey())
                && Arrays.equals(register.getValue(), quoted.get(register.getKey())));
  }

  /**
   * Compares the log with a TD quote's runtime registers (RTMRs). The log's index 1 is RTMR0. Its
   * index 0 is MRTD, which no event may extend.
   */
  public static void rtmrs(Claims claims, EventLog log, Map<Integer, byte[]> rtmrs) {
    if (!log.algorithms().contains(HashAlgorithm.SHA384)) {
      claims.fails("eventlog.bank", log.algorithms().toString(), "digests of SHA-384");
      return;
    }
    Map<Integer, byte[]> replayed = Replay.registers(log, HashAlgorithm.SHA384, true);
    if (replayed.containsKey(0)) {
      claims.fails("eventlog.mrtd", "an event into MRTD", "events into RTMR0 to RTMR3");
    }
    compare(claims, "eventlog.rtmr", 1, replayed, rtmrs);
    data(claims, log, HashAlgorithm.SHA384);
    if (claims.noneFails()) {
      RuntimeEvents.composeHash(log)
          .ifPresent(hash ->
              claims.holds("eventlog.application", "compose-hash " + hash, "measured at boot"));
    }
  }

  private static void data(Claims claims, EventLog log, HashAlgorithm bank) {
    int recomputed = 0;
    for (int i = 0; i < log.events().size(); i++) {
      LogEvent event = log.events().get(i);
      if (event.extended() && MeasuredData.matches(event, bank)) {
        recomputed++;
      } else if (MeasuredData.mustMatch(event)) {
        claims.fails(
            "eventlog.data",
            "other data in event " + i + " (" + event.typeName() + ")",
            "data that matches its digest");
        return;
      }
    }
    claims.holds(
        "eventlog.data",
        recomputed + " of " + log.events().size() + " events recomputed",
        "data that matches its digest");
  }

  private static void compare(
      Claims claims,
      String name,
      int first,
      Map<Integer, byte[]> replayed,
      Map<Integer, byte[]> quoted) {
    if (replayed.isEmpty()) {
      claims.fails("eventlog.events", "no event that extends anything", "at least one");
    }
    replayed.forEach((index, value) -> {
      byte[] want = quoted.get(index - first);
      claims.check(
          name + (index - first),
          want != null && Arrays.equals(value, want),
          Hashes.hex(value),
          want == null ? "a register that was quoted" : Hashes.hex(want));
    });
  }
}
