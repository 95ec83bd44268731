package network.assay.oracle.node.committee;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.consensus.ListedEntry;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.consensus.ObservationCommit;
import network.assay.contracts.protocol.consensus.ObservationList;
import network.assay.contracts.wire.ObservationListPart;
import network.assay.contracts.wire.ObservationLists;
import network.assay.oracle.report.ListPart;
import network.assay.oracle.report.Listed;
import network.assay.oracle.report.PeerMessage;

/** Converts an oracle's signed commitments and observations to and from their wire format. */
final class ListCodec {
  /** The maximum size of an observation sent alone, with Merkle path, signature and framing. */
  static final int ENTRY_BYTES_MAX = Observation.SIZE + 8 * Bytes32.SIZE + Signature.SIZE + 48;

  private ListCodec() {}

  static <E extends ListedEntry> ObservationLists encode(List<Listed<E>> entries) {
    ObservationLists.Builder out = ObservationLists.newBuilder();
    ListPart.of(entries).forEach(part -> out.addParts(encode(part)));
    return out.build();
  }

  private static <E extends ListedEntry> ObservationListPart encode(ListPart<E> part) {
    Bytes indexes = Bytes.start(part.indexes().size());
    part.indexes().forEach(indexes::u8);
    Bytes entries = Bytes.start(part.entries().size() * Observation.SIZE);
    part.entries().forEach(entry -> entry.writeTo(entries));
    Bytes others = Bytes.start(part.others().size() * Bytes32.SIZE);
    part.others().forEach(others::raw);
    return ObservationListPart.newBuilder()
        .setEpoch(part.epoch())
        .setCount(part.count())
        .setIndexes(string(indexes))
        .setEntries(string(entries))
        .setOthers(string(others))
        .setSignature(ByteString.copyFrom(part.signature().toArray()))
        .build();
  }

  private static ByteString string(Bytes written) {
    // No copy is needed: nothing else has a reference to the array.
    return UnsafeByteOperations.unsafeWrap(written.toArray());
  }

  static List<Listed<ObservationCommit>> commits(ObservationLists lists) {
    return some(decode(bounded(lists), ObservationCommit.SIZE, ObservationCommit::read));
  }

  /** Decodes the oracles' revealed verdicts (observations). Throws if the message has none. */
  static List<Listed<Observation>> reveals(ObservationLists lists) {
    return some(observations(lists));
  }

  private static <T> List<T> some(List<T> entries) {
    if (entries.isEmpty()) {
      throw new ProtocolException("EMPTY_LIST", "at least one entry", 0);
    }
    return entries;
  }

  static List<Listed<Observation>> observations(ObservationLists lists) {
    return kept(bounded(lists));
  }

  /** Decodes observations without a limit on their number, for data that this node stored. */
  static List<Listed<Observation>> kept(ObservationLists lists) {
    return decode(lists, Observation.SIZE, Observation::read);
  }

  private static ObservationLists bounded(ObservationLists lists) {
    int shown = lists.getPartsList().stream().mapToInt(part -> part.getIndexes().size()).sum();
    if (shown > PeerMessage.ENTRIES_MAX) {
      throw new ProtocolException("TOO_MANY", PeerMessage.ENTRIES_MAX + " entries", shown);
    }
    return lists;
  }

  private static <E extends ListedEntry> List<Listed<E>> decode(
      ObservationLists lists, int size, Function<ByteReader, E> read) {
    List<Listed<E>> listed = new ArrayList<>();
    for (ObservationListPart part : lists.getPartsList()) {
      listed.addAll(decode(part, size, read).open());
    }
    return listed;
  }

  private static <E extends ListedEntry> ListPart<E> decode(
      ObservationListPart part, int size, Function<ByteReader, E> read) {
    List<Integer> indexes = new ArrayList<>(part.getIndexes().size());
    for (byte index : part.getIndexes()) {
      indexes.add(index & 0xff);
    }
    return new ListPart<>(
        part.getEpoch(),
        part.getCount(),
        indexes,
        all(part.getEntries(), size, ObservationList.COUNT_MAX, read),
        all(part.getOthers(), Bytes32.SIZE, ObservationList.COUNT_MAX, ByteReader::bytes32),
        Signature.of(part.getSignature().toByteArray()));
  }

  private static <T> List<T> all(
      ByteString bytes, int size, int countMax, Function<ByteReader, T> read) {
    if (bytes.size() > size * countMax) {
      throw new ProtocolException("TOO_LONG", size * countMax + " bytes", bytes.size());
    }
    ByteReader in = new ByteReader(bytes.toByteArray());
    List<T> out = new ArrayList<>(bytes.size() / size);
    while (in.remaining() > 0) {
      out.add(read.apply(in));
    }
    return out;
  }
}
