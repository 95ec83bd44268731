package network.assay.oracle.verify.attest.compose;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Claim;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Expectations;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.internal.BoardRule;
import network.assay.oracle.verify.attest.internal.CoveredDevices;
import network.assay.oracle.verify.attest.policy.FamilyRules;
import network.assay.oracle.verify.attest.policy.PlatformGrade;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyJudge;

/**
 * Verifies a host's evidence together with that of its GPUs and switches, its TPM and its boot log.
 * The host's report data must contain the binding, a hash that identifies the job. The nonce of
 * each device and TPM must be derived from that hash. All devices must be distinct, and every piece
 * of evidence must be accepted.
 *
 * <p>Safety assumes that the host's measured software queries only local devices, because a
 * device's report does not identify its machine. A report that was requested for another host, job
 * or time has a different nonce, and is rejected.
 */
public final class Composition {
  /** Enough for a host with eight GPUs and four switches, with room to spare. */
  public static final int DEVICES_MAX = 24;

  private static final Set<Family> HOSTS =
      Set.of(Family.SGX, Family.TDX, Family.SNP, Family.NITRO, Family.TPM);

  private static final Set<Family> DEVICES = Set.of(Family.NVIDIA_GPU, Family.NVIDIA_SWITCH);

  /** The families of additional evidence that describe how the host itself booted. */
  private static final Set<Family> COMPANIONS = Set.of(Family.TPM, Family.EVENTLOG);

  private final Attestation verifiers;
  private final TrustAnchors anchors;
  private final PolicyDocument policy;

  public Composition(Attestation verifiers, TrustAnchors anchors, PolicyDocument policy) {
    this.verifiers = verifiers;
    this.anchors = anchors;
    this.policy = policy;
  }

  /**
   * The combined result for a host and its devices.
   *
   * @param finding derived from the claims, which list the host first and then each device
   */
  public record Composed(
      Finding finding, List<Claim> claims, Appraisal host, List<Appraisal> devices) {
    public Composed {
      claims = List.copyOf(claims);
      devices = List.copyOf(devices);
    }
  }

  /**
   * Verifies a host and any attached devices.
   *
   * @param pieces the host's evidence first, then its devices'
   * @param binding the job's hash that must be the first 32 bytes of the host's report data
   */
  public Composed judge(List<Evidence> pieces, Collateral collateral, Bytes32 binding, Instant at) {
    return judge(pieces, collateral, binding, binding, at);
  }

  /**
   * Verifies a host and its devices, with a separate hash for the devices' nonce.
   *
   * @param binding the job's hash that must be the first 32 bytes of the host's report data
   * @param deviceBinding the hash from which the nonce of GPUs and switches is derived
   */
  public Composed judge(
      List<Evidence> pieces,
      Collateral collateral,
      Bytes32 binding,
      Bytes32 deviceBinding,
      Instant at) {
    Evidence first = pieces.getFirst();
    Appraisal host = appraiseHost(pieces, collateral, binding, at);
    Claims claims = new Claims();
    claims.check(
        "compose.host",
        HOSTS.contains(first.family()),
        first.family().label(),
        "a host's evidence first");
    claims.check(
        "compose.count",
        pieces.size() - 1 <= DEVICES_MAX,
        pieces.size() - 1 + " devices",
        "at most " + DEVICES_MAX);
    if (!claims.noneFails()) {
      return new Composed(claims.finding(), claims.list(), host, List.of());
    }
    summary("host", host, claims);
    List<Appraisal> devices = new ArrayList<>();
    Set<String> certificates = new HashSet<>();
    Expectations nonce = Expectations.nonce(GpuNonce.of(deviceBinding).toArray());
    int beside = 0;
    for (Evidence piece : pieces.subList(1, pieces.size())) {
      if (COMPANIONS.contains(piece.family())) {
        companion("beside-" + beside++, piece, first, collateral, binding, at, claims);
        continue;
      }
      String name = "device-" + devices.size();
      if (!DEVICES.contains(piece.family())) {
        claims.fails(name, piece.family().label(), "evidence of a GPU, a switch, a TPM or a log");
        break;
      }
      Appraisal device = appraise(piece, collateral, nonce, at);
      devices.add(device);
      summary(name, device, claims);
      distinct(name, device, certificates, claims);
    }
    requireGpus(devices, claims);
    if (gpuLimit(FamilyRules.WHOLE_BOARD) > 0) {
      // The host's quote must include a hash of the GPUs' reports. For a container job, the only
      // case in which the two bindings differ, the host's binding already includes that hash.
      boolean isCovered = !binding.equals(deviceBinding) || covers(host, binding, pieces);
      requireBoard(pieces, devices, isCovered, claims);
    }
    return new Composed(claims.finding(), claims.list(), host, devices);
  }

  /**
   * Verifies the host's evidence. The host's software chooses what its signed report data holds:
   * either the job's hash (the binding) alone, or that hash followed by a hash of the devices'
   * reports.
   */
  private Appraisal appraiseHost(
      List<Evidence> pieces, Collateral collateral, Bytes32 binding, Instant at) {
    Evidence host = pieces.getFirst();
    Appraisal alone = appraise(host, collateral, Expectations.reportData(binding.toArray()), at);
    return covers(alone, binding, pieces)
        ? appraise(host, collateral, Expectations.reportData(covering(binding, pieces)), at)
        : alone;
  }

  private static byte[] covering(Bytes32 binding, List<Evidence> pieces) {
    return CoveredDevices.reportData(binding, pieces.subList(1, pieces.size()));
  }

  private static boolean covers(Appraisal host, Bytes32 binding, List<Evidence> pieces) {
    byte[] covering = covering(binding, pieces);
    return host.facts().reportData().filter(data -> Arrays.equals(data, covering)).isPresent();
  }

  /**
   * Requires the policy's minimum number of GPU reports, so that a provider cannot simply omit the
   * report of a revoked GPU.
   */
  private void requireGpus(List<Appraisal> devices, Claims claims) {
    long required = gpuLimit(FamilyRules.DEVICES_MIN);
    long gpus = devices.stream().filter(device -> device.family() == Family.NVIDIA_GPU).count();
    if (gpus < required) {
      claims.fails("compose.gpus", gpus + " GPU reports", "at least " + required);
    }
  }

  /**
   * Requires that the devices form one whole board, and that the host's quote includes a hash of
   * their reports. Otherwise a provider could omit reports, or use those of another machine.
   */
  private static void requireBoard(
      List<Evidence> pieces, List<Appraisal> devices, boolean isCovered, Claims claims) {
    List<byte[]> reports =
        pieces.stream()
            .filter(piece -> DEVICES.contains(piece.family()))
            .map(Evidence::raw)
            .toList();
    BoardRule.objection(reports, devices)
        .ifPresent(found -> claims.fails(BoardRule.CLAIM, found, BoardRule.EXPECTED));
    if (!reports.isEmpty() && !isCovered) {
      claims.fails(BoardRule.CLAIM, "a quote without its devices", "one that covers their reports");
    }
  }

  private long gpuLimit(String name) {
    FamilyRules rules = policy.families().get(Family.NVIDIA_GPU);
    return rules == null ? 0 : rules.limits().getOrDefault(name, 0L);
  }

  /**
   * Verifies a host's TPM quote or event log. A TPM quote must contain the nonce derived from the
   * job's hash (the binding). An event log is replayed against the host's quote. Neither has to
   * reach the policy's minimum platform grade.
   */
  private void companion(
      String name,
      Evidence piece,
      Evidence host,
      Collateral collateral,
      Bytes32 binding,
      Instant at,
      Claims claims) {
    boolean log = piece.family() == Family.EVENTLOG;
    if (log && !piece.attachments().isEmpty()) {
      claims.fails(name, piece.attachments().size() + " attachments", "a log and nothing with it");
      return;
    }
    List<byte[]> quote = new ArrayList<>(List.of(host.raw()));
    quote.addAll(host.attachments());
    Evidence whole = log ? new Evidence(Family.EVENTLOG, piece.raw(), quote) : piece;
    Expectations asked =
        log
            ? Expectations.reportData(binding.toArray())
            : Expectations.nonce(TpmNonce.of(binding).toArray());
    Appraisal found = verifiers.appraise(whole, collateral, anchors, asked, policy.toPolicy(), at);
    PolicyDocument without =
        new PolicyDocument(policy.name(), policy.id(), PlatformGrade.NONE, policy.families());
    summary(name, PolicyJudge.judge(found, without, asked, at), claims);
  }

  private Appraisal appraise(
      Evidence evidence, Collateral collateral, Expectations expectations, Instant at) {
    Appraisal found =
        verifiers.appraise(evidence, collateral, anchors, expectations, policy.toPolicy(), at);
    return PolicyJudge.judge(found, policy, expectations, at);
  }

  private static void summary(String name, Appraisal found, Claims claims) {
    switch (found.finding()) {
      case Finding.Accepted good -> claims.holds(name, good.what(), "accepted");
      case Finding.Rejected bad ->
          claims.fails(
              name + "." + bad.reason().toLowerCase(java.util.Locale.ROOT).replace('_', '.'),
              bad.got(),
              bad.want());
      case Finding.Inconclusive open -> claims.missing(name, open.missing());
    }
  }

  /** Rejects a device whose certificate already appeared in another piece of evidence. */
  private static void distinct(
      String name, Appraisal device, Set<String> certificates, Claims claims) {
    for (Map.Entry<String, String> fact : device.facts().identity().entrySet()) {
      boolean certificate =
          fact.getKey().equals("gpu-certificate") || fact.getKey().endsWith("-certificate");
      if (certificate && !certificates.add(fact.getValue())) {
        claims.fails(name + ".borrowed", fact.getValue(), "a device that was not named before");
        return;
      }
    }
  }
}
