package network.assay.contracts.protocol.telemetry.agreement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Fixes every input of an hour's report. It needs no signature, because any valid manifest will do.
 *
 * @param epoch of the committee that signed the lists
 * @param lastBlock the last block with a timestamp inside or before the hour
 * @param lists the hashes of at least 2f+1 {@link BatchList}s, in the order of their members
 */
public record Manifest(
    long hour, long epoch, long lastBlock, Bytes32 lastBlockHash, List<Bytes32> lists) {
  private static final int VERSION = 1;

  public Manifest {
    lists = List.copyOf(lists);
    if (lists.size() > Committee.SIZE_MAX) {
      throw invalid("at most " + Committee.SIZE_MAX + " lists", lists.size());
    }
  }

  public static Manifest decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw invalid("version " + VERSION, version);
    }
    long hour = in.u64();
    long epoch = in.u64();
    long lastBlock = in.u64();
    Bytes32 lastBlockHash = in.bytes32();
    List<Bytes32> lists = new ArrayList<>();
    for (int left = in.u8(); left > 0; left--) {
      lists.add(in.bytes32());
    }
    in.end();
    return new Manifest(hour, epoch, lastBlock, lastBlockHash, lists);
  }

  public byte[] encode() {
    Bytes out = Bytes.start().u8(VERSION).u64(hour).u64(epoch).u64(lastBlock);
    out.raw(lastBlockHash).u8(lists.size());
    lists.forEach(out::raw);
    return out.toArray();
  }

  public Bytes32 hash() {
    return Keccak.hash(encode());
  }

  /**
   * The batches that count, in ascending order. A batch counts if f+1 lists contain it, so faulty
   * oracles can neither add a batch nor remove one that every honest oracle accepted.
   *
   * @param named the lists that this manifest names, in its order
   * @throws ProtocolException unless they are lists of this hour from a quorum of the committee
   */
  public List<BatchId> count(Committee committee, List<BatchList> named) {
    requireQuorum(committee, named);
    PriorityQueue<Cursor> merge = new PriorityQueue<>(Comparator.comparing(Cursor::id));
    named.forEach(list -> Cursor.enqueue(merge, list, 0));
    List<BatchId> counted = new ArrayList<>();
    while (!merge.isEmpty()) {
      BatchId id = merge.element().id();
      int holders = 0;
      while (!merge.isEmpty() && merge.element().id().equals(id)) {
        Cursor cursor = merge.remove();
        Cursor.enqueue(merge, cursor.list(), cursor.index() + 1);
        holders++;
      }
      if (holders > committee.f()) {
        counted.add(id);
      }
    }
    return counted;
  }

  private record Cursor(BatchList list, int index, BatchId id) {
    static void enqueue(PriorityQueue<Cursor> merge, BatchList list, int index) {
      if (index < list.size()) {
        merge.add(new Cursor(list, index, list.get(index)));
      }
    }
  }

  private void requireQuorum(Committee committee, List<BatchList> named) {
    if (committee.epoch() != epoch) {
      throw invalid("epoch " + committee.epoch(), epoch);
    }
    if (lists.size() < committee.quorum()) {
      throw invalid("at least " + committee.quorum() + " lists", lists.size());
    }
    if (!named.stream().map(BatchList::hash).toList().equals(lists)) {
      throw invalid("the lists that it names", "others");
    }
    int previous = -1;
    for (BatchList list : named) {
      int member = committee.indexOf(list.signer());
      if (member <= previous || list.hour() != hour) {
        throw invalid(
            "lists of hour " + hour + " by members in ascending order",
            "one of hour " + list.hour() + " by " + list.signer());
      }
      previous = member;
    }
  }

  private static ProtocolException invalid(String expected, Object actual) {
    return new ProtocolException("INVALID_HOUR_MANIFEST", expected, actual);
  }
}
