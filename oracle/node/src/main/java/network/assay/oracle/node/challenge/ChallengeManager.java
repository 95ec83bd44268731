package network.assay.oracle.node.challenge;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ChallengeNonce;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ChallengeReveal;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.challenge.ChallengeCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs GPU challenges for devices of the configured classes. It issues a nonce when a time slot
 * begins, reveals this oracle's secret sampling seed after the device has committed to its result,
 * and then checks the sampled values (the opening).
 *
 * <p>This class is thread-safe and persists nothing. A restart drops the current slot's attempts
 * without a result, so their devices only have to wait for another slot.
 */
public final class ChallengeManager {
  private static final Logger LOG = LoggerFactory.getLogger(ChallengeManager.class);

  /** The most devices that are challenged in one time slot. Others must wait for a later slot. */
  private static final int ATTEMPTS_MAX = 10_000;

  /**
   * The most uploads of sampled values per challenge. Retries are few because checks are costly.
   */
  private static final int OPENINGS_MAX = 3;

  private final Chain chain;
  private final EcdsaSigner key;
  private final List<ClassProfile> profiles;
  private final RandomGenerator random;
  private final LongSupplier clockMs;
  private final Semaphore checks;
  private final Slots slots = new Slots();
  private final Map<Address, Attempt> attempts = new HashMap<>();
  private long begunMs;

  /**
   * Creates the manager.
   *
   * @param profiles one profile for each device class that is challenged
   * @param random a cryptographically secure generator
   * @param clockMs a monotonic clock
   * @param checksAtOnce the limit on concurrent row checks; the timed memory checks never wait
   */
  public ChallengeManager(
      Chain chain,
      EcdsaSigner key,
      List<ClassProfile> profiles,
      RandomGenerator random,
      LongSupplier clockMs,
      int checksAtOnce) {
    this.chain = chain;
    this.key = key;
    this.profiles = List.copyOf(profiles);
    this.random = random;
    this.clockMs = clockMs;
    this.checks = new Semaphore(checksAtOnce);
  }

  /** Processes a new block. If the block begins a time slot, wakes all waiting device requests. */
  public synchronized void block(Chain.Head head) {
    slots
        .beforeSkippedStart(head, profiles)
        .ifPresent(last -> chain.skipped(last, head).forEach(this::advance));
    advance(head);
  }

  private synchronized void advance(Chain.Head head) {
    if (slots.block(head, profiles)) {
      begunMs = clockMs.getAsLong();
      notifyAll();
    }
  }

  /**
   * Waits for the start of a time slot in which this device is selected for a challenge.
   *
   * @throws Refusal on a timeout, or if the device is inactive or its class has no profile
   */
  Attempt await(Address device, long timeoutMs) throws InterruptedException {
    Bytes32 deviceClass =
        chain
            .deviceClass(device)
            .orElseThrow(
                () -> Refusal.invalid("UNKNOWN_DEVICE", "The device is not active on chain."));
    ClassProfile profile =
        profiles.stream()
            .filter(one -> one.deviceClass().equals(deviceClass))
            .findFirst()
            .orElseThrow(() ->
                Refusal.notNow(
                    "UNKNOWN_CLASS", "This oracle has no profile of class " + deviceClass + "."));
    return await(device, profile, timeoutMs);
  }

  private synchronized Attempt await(Address device, ClassProfile profile, long timeoutMs)
      throws InterruptedException {
    long untilMs = clockMs.getAsLong() + timeoutMs;
    long seen = number(profile);
    while (number(profile) == seen || !isDrawn(profile, device)) {
      seen = number(profile);
      long leftMs = untilMs - clockMs.getAsLong();
      if (leftMs <= 0) {
        throw Refusal.notNow(
            "NOT_CHALLENGED", "no slot that selects this device has started: retry later");
      }
      wait(leftMs);
    }
    return begin(device, profile);
  }

  private long number(ClassProfile profile) {
    return slots.of(profile).map(Slots.Slot::number).orElse(-1L);
  }

  private boolean isDrawn(ClassProfile profile, Address device) {
    return slots
        .of(profile)
        .flatMap(slot ->
            slot.beacon().map(beacon -> ChallengeDraws.isDrawn(beacon, slot.number(), device)))
        .orElse(false);
  }

  /** Starts an attempt. Repeated requests by a device in one slot get the same nonce. */
  private Attempt begin(Address device, ClassProfile profile) {
    long slot = number(profile);
    Attempt before = attempts.get(device);
    if (before != null && before.nonce().slot() == slot) {
      return before;
    }
    attempts.values().removeIf(old -> old.nonce().slot() < number(old.profile()));
    if (attempts.size() >= ATTEMPTS_MAX) {
      throw Refusal.busy("TOO_MANY_DEVICES", "wait for another slot");
    }
    Bytes32 drawSeed = secret();
    ChallengeNonce nonce =
        new ChallengeNonce(
            chain.currentEpoch(),
            slot,
            device,
            profile.structHash(),
            secret(),
            ChallengeDraws.drawCommit(slot, device, key.address(), drawSeed));
    Attempt made =
        new Attempt(
            profile,
            nonce,
            key.sign(nonce.digest(chain.domains().ofCommittee())),
            drawSeed,
            begunMs,
            Optional.empty(),
            0);
    attempts.put(device, made);
    return made;
  }

  private Bytes32 secret() {
    byte[] secret = new byte[Bytes32.SIZE];
    random.nextBytes(secret);
    return Bytes32.of(secret);
  }

  private synchronized Attempt attempt(Address device) {
    Attempt attempt = attempts.get(device);
    if (attempt == null) {
      throw Refusal.notNow("NO_CHALLENGE", "this oracle gave no nonce to " + device);
    }
    return attempt;
  }

  /**
   * Records a commitment whose signature the caller has verified, and reveals the draw seed.
   *
   * @param nonces the verified nonces, keyed by the oracle that signed each
   * @param cameMs the monotonic time at which the commitment arrived
   */
  synchronized ChallengeReveal commit(
      ChallengeCommit commit, Map<Address, ChallengeNonce> nonces, long cameMs) {
    Attempt attempt = attempt(commit.device());
    if (attempt.answer().isEmpty()) {
      AnswerRules.requireNonces(
          chain.committee(attempt.nonce().epoch()), key.address(), attempt.nonce(), commit, nonces);
      Map<Address, Bytes32> drawCommits = AnswerRules.each(nonces, ChallengeNonce::drawCommit);
      attempt = attempt.answered(new Attempt.Answer(commit, drawCommits, cameMs));
      attempts.put(commit.device(), attempt);
    }
    if (!attempt.answer().map(Attempt.Answer::commit).equals(Optional.of(commit))) {
      throw Refusal.invalid(
          "COMMITTED_ALREADY", "The commitment differs from the one that this oracle holds.");
    }
    return new ChallengeReveal(
        attempt.nonce().epoch(),
        commit.slot(),
        commit.device(),
        commit.structHash(),
        attempt.drawSeed());
  }

  private synchronized void countOpening(Address device) {
    Attempt attempt = attempt(device).judgedAgain();
    if (attempt.judged() > OPENINGS_MAX) {
      throw Refusal.busy(
          "TOO_MANY_OPENINGS", "At most " + OPENINGS_MAX + " openings are allowed per slot.");
    }
    attempts.put(device, attempt);
  }

  /**
   * Checks the device's sampled values and their proofs while they are being uploaded.
   *
   * @param reveals the oracles' revealed seeds, with verified signatures, keyed by oracle
   */
  ChallengeResult judge(Address device, Map<Address, ChallengeReveal> reveals, InputStream opening)
      throws IOException {
    Attempt attempt = attempt(device);
    Attempt.Answer answer =
        attempt
            .answer()
            .orElseThrow(() -> Refusal.notNow("NOT_COMMITTED", "Send the commitment first."));
    // Only the device has every oracle's revealed seed, so this check authenticates the caller.
    AnswerRules.requireReveals(answer, reveals);
    countOpening(device);
    Bytes32 randomness =
        ChallengeDraws.randomness(
            answer.commit().slot(), device, AnswerRules.each(reveals, ChallengeReveal::drawSeed));
    int code = code(attempt, answer, randomness, opening);
    return new ChallengeResult(
        attempt.nonce().epoch(),
        answer.commit().slot(),
        device,
        attempt.nonce().profile(),
        answer.commit().structHash(),
        code,
        attempt.workMs());
  }

  private int code(Attempt attempt, Attempt.Answer answer, Bytes32 randomness, InputStream opening)
      throws IOException {
    boolean[] hasTurn = {false};
    boolean[] isLate = {false};
    try {
      Finding finding =
          ChallengeCheck.check(
              attempt.profile(),
              answer.commit(),
              randomness,
              random,
              opening,
              () -> {
                isLate[0] =
                    attempt.profile().memoryWidth() > 0
                        && clockMs.getAsLong() - answer.cameMs() > attempt.profile().openMs();
                checks.acquireUninterruptibly();
                hasTurn[0] = true;
              });
      LOG.info("challenge of {}: {}", answer.commit().device(), finding.describe());
      if (!finding.holds()) {
        return ChallengeResult.REJECTED;
      }
      return isLate[0] ? ChallengeResult.LATE : ChallengeResult.HOLDS;
    } finally {
      if (hasTurn[0]) {
        checks.release();
      }
    }
  }
}
