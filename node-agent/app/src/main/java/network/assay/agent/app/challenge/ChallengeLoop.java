package network.assay.agent.app.challenge;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.agent.app.link.GrpcChallenges;
import network.assay.agent.app.link.ReceivedChallenge;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.oracle.verify.challenge.ClassConfirmation.SignedResult;
import network.assay.oracle.verify.telemetry.ConfirmationProof;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens to every oracle for a GPU challenge (a timed test), and answers once 2f+1 oracles have
 * begun the same challenge. A GPU that is running a job answers more slowly, so an idle GPU is more
 * likely to have its device class confirmed.
 */
public final class ChallengeLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChallengeLoop.class);
  private static final long PAUSE_MS = 1_000;

  private static final int TELLS_MAX = 30;

  /** Receives the oracles' results when they confirm the device's class. */
  @FunctionalInterface
  public interface Listener {
    void confirmed(ChallengeAnswer.Said said) throws PortException;
  }

  private final GrpcChallenges link;
  private final ChallengeAnswer answer;
  private final DeviceSigner signer;
  private final Listener coordinator;
  private final ChallengeTurn turn;
  private final BlockingQueue<ReceivedChallenge> heard = new LinkedBlockingQueue<>(1_000);
  private final Supplier<Committee> committee;
  private final Map<Address, Thread> listeners = new ConcurrentHashMap<>();
  private final Thread answering;
  private volatile String standing = "not challenged yet";
  private volatile List<ConfirmationProof> confirmations = List.of();
  private volatile long slot = -1;
  private volatile boolean closed;

  /**
   * Starts listening for challenges.
   *
   * @param committee reads the current committee from the chain; may throw if the RPC fails
   * @param coordinator is notified of each confirmation
   */
  public ChallengeLoop(
      GrpcChallenges link,
      ChallengeAnswer answer,
      DeviceSigner signer,
      Supplier<Committee> committee,
      Set<Address> oracles,
      Listener coordinator,
      ChallengeTurn turn) {
    this.turn = turn;
    this.link = link;
    this.answer = answer;
    this.signer = signer;
    this.coordinator = coordinator;
    this.committee = committee;
    listenTo(oracles);
    this.answering =
        Thread.ofPlatform().daemon(true).name("assay-challenges").start(this::answerEach);
  }

  public synchronized void listenTo(Set<Address> oracles) {
    listeners.forEach((oracle, thread) -> {
      if (!oracles.contains(oracle)) {
        listeners.remove(oracle);
        thread.interrupt();
      }
    });
    for (Address oracle : oracles) {
      if (!listeners.containsKey(oracle)) {
        Thread thread = Thread.ofVirtual().unstarted(() -> listen(oracle));
        listeners.put(oracle, thread);
        thread.start();
      }
    }
  }

  /** Returns the result of the last challenge as one readable line. */
  public String standing() {
    return standing;
  }

  /** Returns proofs of the last two challenges that confirmed the device class, newest first. */
  public List<ConfirmationProof> confirmations() {
    return confirmations;
  }

  private void remember(ChallengeAnswer.Said said) {
    List<SignedResult> results =
        said.results().stream()
            .map(one -> new SignedResult(one.message(), one.signature()))
            .toList();
    Stream<ConfirmationProof> newest = Stream.of(new ConfirmationProof(said.profile(), results));
    confirmations = Stream.concat(newest, confirmations.stream().limit(1)).toList();
  }

  private void listen(Address oracle) {
    while (Thread.currentThread().equals(listeners.get(oracle))) {
      try {
        byte[] nonce = new byte[Bytes32.SIZE];
        new SecureRandom().nextBytes(nonce);
        ReceivedChallenge one =
            link.await(
                committee.get(),
                oracle,
                signer.hello(System.currentTimeMillis(), Bytes32.of(nonce)));
        boolean _ = heard.offer(one);
      } catch (PortException | RuntimeException e) {
        LOG.debug("no challenge: {}", e.getMessage());
        if (!pause()) {
          return;
        }
      }
    }
  }

  private static boolean pause() {
    try {
      Thread.sleep(PAUSE_MS);
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }

  private void answerEach() {
    List<ReceivedChallenge> together = new ArrayList<>();
    while (!closed) {
      try {
        ReceivedChallenge one = heard.poll(1, TimeUnit.SECONDS);
        if (one == null) {
          continue;
        }
        together.removeIf(other -> !other.isWith(one) || other.oracle().equals(one.oracle()));
        together.add(one);
        if (together.size() == one.committee().quorum()) {
          takeTurn(List.copyOf(together));
          together.clear();
        }
      } catch (InterruptedException e) {
        return;
      } catch (PortException | RuntimeException e) {
        standing = "no result: " + e.getMessage();
        LOG.warn("a challenge failed: {}", e.getMessage());
        together.clear();
      }
    }
  }

  private void takeTurn(List<ReceivedChallenge> quorum) throws PortException, InterruptedException {
    long of = quorum.getFirst().nonce().message().slot();
    try {
      Optional<String> obstacle = turn.begin(quorum.getFirst().profile(), of);
      if (obstacle.isPresent()) {
        standing = "skipped: " + obstacle.get();
        return;
      }
      slot = of;
      ChallengeAnswer.Said said = answer.to(quorum);
      standing = said.finding().toString();
      LOG.info("slot {}: {}", of, said.finding().describe());
      if (said.finding().holds()) {
        remember(said);
        Thread.ofVirtual().start(() -> announce(said, of));
      }
    } finally {
      turn.end();
    }
  }

  /**
   * Sends a passed challenge's results to the coordinator, with a limited number of retries. It
   * runs in its own thread, so that it does not delay the next challenge.
   */
  private void announce(ChallengeAnswer.Said said, long of) {
    for (int i = 0; i < TELLS_MAX && !closed && slot == of; i++) {
      try {
        coordinator.confirmed(said);
        say(of, said.finding() + "; the coordinator knows");
        return;
      } catch (PortException e) {
        say(of, said.finding() + "; not accepted by the coordinator: " + e.getMessage());
        if (!pause()) {
          return;
        }
      }
    }
  }

  private void say(long of, String text) {
    if (slot == of) {
      standing = text;
    }
  }

  @Override
  public void close() {
    closed = true;
    listenTo(Set.of());
    answering.interrupt();
    answer.close();
  }
}
