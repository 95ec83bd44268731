package network.assay.oracle.node.challenge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ChallengeNonce;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ChallengeReveal;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.testing.TestChain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Four oracles' desks and a device that tries what it should not. What an honest card answers is
 * shown with a whole network (ChallengedCardTest).
 */
class ChallengeManagerTest {
  private static final Bytes32 CLASS = Keccak.hashUtf8("a class");
  private static final ClassProfile PROFILE =
      new ClassProfile(CLASS, 64, 3, 0, 1_000, 100, 500, 10);
  private static final Address DEVICE = address(77);

  private final TestChain chain = new TestChain();
  private final AtomicLong nowMs = new AtomicLong(5_000);
  private final List<Secp256k1.PrivateKey> keys = new ArrayList<>();
  private final List<ChallengeManager> desks = new ArrayList<>();
  private long block = 1;

  private static Address address(int number) {
    return Address.of(Keccak.hash(Bytes.start().u32(number).toArray()).toArray(), 12);
  }

  @BeforeEach
  void open() {
    for (int i = 1; i <= 4; i++) {
      keys.add(Secp256k1.PrivateKey.of(Keccak.hash(Bytes.start().u32(i).toArray()).toArray()));
    }
    List<Address> addresses = keys.stream().map(Secp256k1.PrivateKey::address).toList();
    chain.rotate(
        new Committee(
            1, addresses, addresses.stream().map(a -> Keccak.hash(a.toArray())).toList()));
    chain.register(DEVICE, CLASS);
    for (Secp256k1.PrivateKey key : keys) {
      desks.add(
          new ChallengeManager(
              chain.view(),
              KeySigner.of(key),
              List.of(PROFILE),
              new SplittableRandom(key.address().hashCode()),
              nowMs::get,
              1));
    }
  }

  @AfterEach
  void close() {
    chain.close();
  }

  /** The first block of the next slot that draws the device, told to everybody. */
  private void nextSlot() {
    while (true) {
      block++;
      Bytes32 hash = Keccak.hashUtf8("block " + block);
      Chain.Head head = new Chain.Head(block, block * PROFILE.slotS(), hash);
      desks.forEach(challengeManager -> challengeManager.block(head));
      if (block > 3 && ChallengeDraws.isDrawn(hash, block, DEVICE)) {
        return;
      }
    }
  }

  /** Nonces of one slot from three of the four; again where one of them waited too late. */
  private Map<Address, ChallengeNonce> nonces() throws Exception {
    while (true) {
      Map<Address, ChallengeNonce> nonces = awaited();
      if (nonces.values().stream().mapToLong(ChallengeNonce::slot).distinct().count() == 1) {
        return nonces;
      }
    }
  }

  private Map<Address, ChallengeNonce> awaited() throws Exception {
    List<CompletableFuture<Attempt>> waiting = new ArrayList<>();
    for (ChallengeManager challengeManager : desks) {
      waiting.add(
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return challengeManager.await(DEVICE, 600_000);
                } catch (InterruptedException e) {
                  throw new IllegalStateException(e);
                }
              },
              Thread::startVirtualThread));
    }
    Await.polling("a slot that selects the device", 50)
        .pollDelay(Duration.ofMillis(50))
        .until(() -> {
          boolean selected = waiting.stream().allMatch(CompletableFuture::isDone);
          if (!selected) {
            nextSlot();
          }
          return selected;
        });
    Map<Address, ChallengeNonce> nonces = new HashMap<>();
    for (int i = 0; i < 3; i++) {
      nonces.put(keys.get(i).address(), waiting.get(i).get().nonce());
    }
    return nonces;
  }

  private static ChallengeCommit commit(Map<Address, ChallengeNonce> nonces) {
    ChallengeNonce any = nonces.values().iterator().next();
    Map<Address, Bytes32> parts = new HashMap<>();
    nonces.forEach((oracle, nonce) -> parts.put(oracle, nonce.nonce()));
    return new ChallengeCommit(
        any.slot(),
        DEVICE,
        any.profile(),
        ChallengeDraws.seed(any.slot(), DEVICE, parts),
        Keccak.hashUtf8("whatever"),
        Bytes32.ZERO);
  }

  private static void assertRefused(String reason, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            Refusal.class, refusal -> assertThat(refusal.reason()).isEqualTo(reason));
  }

  @Test
  void aDeviceIsChallengedByAllAtOnceAndTimedByEach() throws Exception {
    Map<Address, ChallengeNonce> nonces = nonces();
    ChallengeCommit commit = commit(nonces);
    Map<Address, ChallengeReveal> reveals = new HashMap<>();
    for (int i = 0; i < 3; i++) {
      reveals.put(keys.get(i).address(), desks.get(i).commit(commit, nonces, 6_234));
    }
    assertThat(reveals.values()).allMatch(one -> one.commitHash().equals(commit.structHash()));
    ChallengeResult result =
        desks.getFirst().judge(DEVICE, reveals, new ByteArrayInputStream(new byte[0]));
    assertThat(result.code()).isEqualTo(ChallengeResult.REJECTED); // nothing was opened
    assertThat(result.workMs()).isEqualTo(1_234);
  }

  @Test
  void onlyTheFirstCommitmentCounts() throws Exception {
    Map<Address, ChallengeNonce> nonces = nonces();
    ChallengeCommit first = commit(nonces);
    ChallengeReveal reveal = desks.getFirst().commit(first, nonces, 6_000);
    assertThat(desks.getFirst().commit(first, nonces, 7_000)).isEqualTo(reveal);
    ChallengeCommit second =
        new ChallengeCommit(
            first.slot(),
            DEVICE,
            first.profile(),
            first.seed(),
            Keccak.hashUtf8("after the draw"),
            Bytes32.ZERO);
    assertRefused("COMMITTED_ALREADY", () -> desks.getFirst().commit(second, nonces, 6_000));
  }

  @Test
  void aSeedOfFewerOrOtherNoncesIsRefused() throws Exception {
    Map<Address, ChallengeNonce> nonces = nonces();
    Map<Address, ChallengeNonce> fewer = new HashMap<>(nonces);
    fewer.remove(keys.get(1).address());
    assertRefused("WRONG_NONCES", () -> desks.getFirst().commit(commit(fewer), fewer, 6_000));
    Map<Address, ChallengeNonce> stranger = new HashMap<>(fewer);
    stranger.put(address(99), nonces.get(keys.get(1).address()));
    assertRefused("WRONG_NONCES", () -> desks.getFirst().commit(commit(stranger), stranger, 6_000));
    assertRefused("WRONG_SEED", () -> desks.getFirst().commit(commit(fewer), nonces, 6_000));
    assertRefused("WRONG_NONCES", () -> desks.get(3).commit(commit(nonces), nonces, 6_000));
  }

  /**
   * A draw from which one oracle's part was left out, or replaced, would be the device's choice.
   */
  @Test
  void aDrawWithoutEverySecretIsNone() throws Exception {
    Map<Address, ChallengeNonce> nonces = nonces();
    ChallengeCommit commit = commit(nonces);
    Map<Address, ChallengeReveal> reveals = new HashMap<>();
    for (int i = 0; i < 3; i++) {
      reveals.put(keys.get(i).address(), desks.get(i).commit(commit, nonces, 6_000));
    }
    ChallengeReveal withheld = reveals.remove(keys.get(2).address());
    assertRefused("WRONG_REVEALS", () -> judge(reveals));
    reveals.put(
        keys.get(2).address(),
        new ChallengeReveal(
            withheld.epoch(), withheld.slot(), DEVICE, withheld.commitHash(), Bytes32.ZERO));
    assertRefused("WRONG_REVEALS", () -> judge(reveals));
  }

  private void judge(Map<Address, ChallengeReveal> reveals) {
    try {
      ChallengeResult _ =
          desks.getFirst().judge(DEVICE, reveals, new ByteArrayInputStream(new byte[0]));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void strangersAndOtherClassesAreNotChallenged() {
    assertRefused("UNKNOWN_DEVICE", () -> await(address(5)));
    chain.register(address(6), Keccak.hashUtf8("another class"));
    assertRefused("UNKNOWN_CLASS", () -> await(address(6)));
    assertRefused("NOT_CHALLENGED", () -> await(DEVICE));
    assertRefused(
        "NO_CHALLENGE",
        () -> desks.getFirst().commit(commit(Map.of(DEVICE, nonce())), Map.of(), 1));
  }

  private static ChallengeNonce nonce() {
    return new ChallengeNonce(1, 1, DEVICE, PROFILE.structHash(), Bytes32.ZERO, Bytes32.ZERO);
  }

  private void await(Address device) {
    try {
      Attempt _ = desks.getFirst().await(device, 0);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
