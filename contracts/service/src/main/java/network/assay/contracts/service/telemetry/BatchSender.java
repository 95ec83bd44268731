package network.assay.contracts.service.telemetry;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.SignedBatch;

/** Signs at most one batch for each slot, and delivers it before the slot's deadline. */
public final class BatchSender {
  private static final long RETRY_MIN_MS = 200;
  private static final int TRIES_PER_SLOT = 20;

  /** Refusals that sending the same batch again cannot change. */
  private static final Set<String> FINAL_REFUSALS =
      Set.of(
          "TOO_LARGE",
          "MALFORMED",
          "WRONG_SIGNATURE",
          "LATE",
          "UNKNOWN_CLASS",
          "WRONG_CLASS",
          "SLOT_FULL",
          "LOW_STAKE",
          "UNKNOWN_DEVICE");

  /** Makes a batch's proofs. */
  @FunctionalInterface
  public interface Prover {
    Prover NONE = (_, _, _) -> Proofs.NONE;

    /**
     * {@code payloadHashes} are those that this sender signed in the hour, ending with this one.
     */
    Proofs prove(long slot, Bytes32 beacon, List<Bytes32> payloadHashes);
  }

  /** The readings of one slot as SenML, for the class file with this hash. */
  public record Draft(long slot, Bytes32 classFileHash, byte[] payload, Prover prover) {}

  /**
   * What became of a batch.
   *
   * @param delivered whether 2f+1 oracles hold it, so that it will count
   */
  public record Outcome(long slot, boolean delivered, int accepted, String detail) {}

  private final Schedule schedule;
  private final Eip712Domain domain;
  private final Secp256k1.PrivateKey key;
  private final BatchJournal journal;
  private final ChainClock clock;

  /** Kept in memory: a TEE must not vouch for a batch that its host put into the journal. */
  private final SortedMap<Long, Bytes32> ownPayloads = new ConcurrentSkipListMap<>();

  /** The journal of signed batches is kept in {@code dataFolder}. */
  public BatchSender(
      Schedule schedule,
      Eip712Domain domain,
      Secp256k1.PrivateKey key,
      Path dataFolder,
      ChainClock clock) {
    this.schedule = schedule;
    this.domain = domain;
    this.key = key;
    this.clock = clock;
    Bytes32 signer = domain.digest(Keccak.hash(key.address().toArray()));
    this.journal =
        new BatchJournal(dataFolder.resolve("batches").resolve(signer.hex().substring(2, 18)));
  }

  /** Tries until the batch is delivered, refused or too late. */
  public Outcome send(Draft draft, BatchTransport transport) throws InterruptedException {
    long slot = draft.slot();
    long retryMs = Math.max(RETRY_MIN_MS, schedule.slotS() * 1_000 / TRIES_PER_SLOT);
    Outcome outcome;
    do {
      try {
        Delivery delivery = transport.post(signOnce(draft, transport).encode());
        delivery.beacon().ifPresent(beacon -> clock.observe(beacon.timeS()));
        int quorum = delivery.replies().size() * 2 / 3 + 1;
        int accepted = delivery.accepted();
        outcome = new Outcome(slot, accepted >= quorum, accepted, delivery.summary());
        long refused =
            delivery.replies().stream().filter(r -> FINAL_REFUSALS.contains(r.reason())).count();
        if (outcome.delivered() || delivery.replies().size() - refused < quorum) {
          return outcome;
        }
      } catch (IOException e) {
        outcome = new Outcome(slot, false, 0, String.valueOf(e.getMessage()));
      }
      Thread.sleep(retryMs);
    } while (clock.nowMs() < schedule.deadlineS(slot) * 1_000);
    return outcome;
  }

  private SignedBatch signOnce(Draft draft, BatchTransport transport) throws IOException {
    long slot = draft.slot();
    Optional<SignedBatch> signed = journal.find(slot);
    if (signed.isPresent()) {
      return signed.get();
    }
    Beacon beacon = transport.beacon();
    clock.observe(beacon.timeS());
    if (beacon.slot() < slot) {
      throw new IOException(
          "The oracles' newest block is from %s, before this slot. Is the chain running?"
              .formatted(Instant.ofEpochSecond(beacon.timeS())));
    }
    Proofs proofs = draft.prover().prove(slot, beacon.hash(), payloadHashes(draft));
    SignedBatch batch =
        journal.keep(
            SignedBatch.sign(
                domain, key, draft.classFileHash(), slot, beacon.hash(), draft.payload(), proofs));
    journal.deleteBefore(slot - 2L * schedule.slotsPerHour());
    return batch;
  }

  private List<Bytes32> payloadHashes(Draft draft) {
    ownPayloads.headMap(schedule.firstSlot(schedule.hourOf(draft.slot()) - 1)).clear();
    ownPayloads.put(draft.slot(), Keccak.hash(draft.payload()));
    long first = schedule.firstSlot(schedule.hourOf(draft.slot()));
    return List.copyOf(ownPayloads.subMap(first, draft.slot() + 1).values());
  }
}
