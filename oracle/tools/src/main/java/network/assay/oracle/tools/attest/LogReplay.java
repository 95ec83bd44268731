package network.assay.oracle.tools.attest;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Facts;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.eventlog.CcelTable;
import network.assay.oracle.verify.attest.eventlog.EventLog;
import network.assay.oracle.verify.attest.eventlog.HashAlgorithm;
import network.assay.oracle.verify.attest.eventlog.RegisterChecks;
import network.assay.oracle.verify.attest.eventlog.TdxRegisters;

/** A TD's event log, replayed against the quote that it belongs to. */
record LogReplay(EvidencePart quote, Appraisal appraisal) {
  private static final int RTMR_BYTES = 48;
  private static final String JSON_EVENT =
      "integers in imr (0 to 3) and event_type, hex data, and no contradictory preimage";

  /**
   * Empty if the file has no TD quote, or the log is a TPM's. Of equally near quotes, one must fit.
   */
  static Optional<LogReplay> of(EvidencePart log, List<EvidencePart> parts) {
    if (!log.is(Family.EVENTLOG) || CcelTable.looksLike(log.bytes())) {
      return Optional.empty();
    }
    List<LogReplay> replays =
        log.nearest(parts.stream().filter(part -> part.is(Family.TDX)).toList()).stream()
            .flatMap(quote -> against(quote, log).stream())
            .toList();
    return replays.stream()
        .filter(replay -> !(replay.appraisal.finding() instanceof Finding.Rejected))
        .findFirst()
        .or(() -> replays.stream().findFirst());
  }

  private static Optional<LogReplay> against(EvidencePart quote, EvidencePart part) {
    Claims claims = new Claims();
    try {
      EventLog log = EventLog.read(part.bytes());
      if (!log.algorithms().equals(Set.of(HashAlgorithm.SHA384))) {
        return Optional.empty();
      }
      Map<Integer, byte[]> rtmrs = new TreeMap<>();
      TdxRegisters.of(quote.bytes()).rtmrs().forEach(value -> rtmrs.put(rtmrs.size(), value));
      RegisterChecks.rtmrs(claims, log, rtmrs);
      if (claims.noneFails()) {
        boolean hasRtmr3 = !Arrays.equals(rtmrs.get(3), new byte[RTMR_BYTES]);
        StatedApplication.check(claims, part.holder(), quote.holder(), hasRtmr3);
      }
    } catch (AttestException e) {
      if (EventLog.looksLike(part.bytes())) {
        claims.fails("eventlog.format", e.got(), e.want());
      } else {
        claims.fails("eventlog.format", "a malformed event", JSON_EVENT);
      }
    }
    return Optional.of(new LogReplay(quote, Appraisal.of(Family.EVENTLOG, claims, Facts.none())));
  }
}
