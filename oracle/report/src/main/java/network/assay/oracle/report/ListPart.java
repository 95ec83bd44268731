package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.consensus.ListHashes;
import network.assay.contracts.protocol.consensus.ListedEntry;
import network.assay.contracts.protocol.consensus.ObservationList;
import org.jspecify.annotations.Nullable;

/**
 * The wire form of some entries of one signed list. The entries share one Merkle multiproof, which
 * is empty if the whole list is included.
 *
 * @param count number of entries in the whole list
 * @param indexes positions of the included entries, ascending
 * @param others roots of the largest subtrees with no included entry, from left to right
 */
public record ListPart<E extends ListedEntry>(
    long epoch,
    int count,
    List<Integer> indexes,
    List<E> entries,
    List<Bytes32> others,
    Signature signature) {
  public ListPart {
    indexes = List.copyOf(indexes);
    entries = List.copyOf(entries);
    others = List.copyOf(others);
    if (count < 1 || count > ObservationList.COUNT_MAX) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "a list of 1 to " + ObservationList.COUNT_MAX + " entries", count);
    }
    if (entries.isEmpty() || entries.size() != indexes.size()) {
      throw new ProtocolException(
          "OUT_OF_RANGE", indexes.size() + " entries, and at least one", entries.size());
    }
    int before = -1;
    for (int index : indexes) {
      if (index <= before || index >= count) {
        throw new ProtocolException(
            "NOT_ASCENDING", "an index above " + before + " and below " + count, index);
      }
      before = index;
    }
  }

  /** Computes the Merkle root and returns the included entries, each with its own path. */
  public List<Listed<E>> open() {
    return open(list -> new Signed<>(list, signature));
  }

  /** As {@link #open()}, but {@code signer} supplies the signature of the computed list. */
  List<Listed<E>> open(Function<ObservationList, Signed<ObservationList>> signer) {
    RootCalculator calculator = new RootCalculator();
    Bytes32 root = calculator.node(0, count, null);
    if (calculator.proofHashesUsed != others.size()) {
      throw new ProtocolException(
          "TRAILING_BYTES", calculator.proofHashesUsed + " other hashes", others.size());
    }
    Signed<ObservationList> list = signer.apply(new ObservationList(epoch, count, root));
    List<Listed<E>> listed = new ArrayList<>(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      listed.add(new Listed<>(entries.get(i), indexes.get(i), calculator.forks.get(i), list));
    }
    return listed;
  }

  /**
   * Computes the Merkle root from the included entries and the proof hashes. A subtree of m leaves
   * is split at the largest power of 2 below m.
   */
  private final class RootCalculator {
    /** The parent node of each entry processed so far. */
    final List<Listed.@Nullable Fork> forks = new ArrayList<>(entries.size());

    final ListHashes hashes = new ListHashes();
    int proofHashesUsed;

    Bytes32 node(int from, int to, Listed.@Nullable Fork parent) {
      int next = forks.size();
      if (next == entries.size() || indexes.get(next) >= to) {
        return nextProofHash();
      }
      if (to - from == 1) {
        forks.add(parent);
        return hashes.leaf(entries.get(next));
      }
      Listed.Fork fork = new Listed.Fork(middle(from, to), parent);
      fork.left = node(from, fork.middle, fork);
      fork.right = node(fork.middle, to, fork);
      return hashes.node(fork.left, fork.right);
    }

    private Bytes32 nextProofHash() {
      if (proofHashesUsed == others.size()) {
        throw new ProtocolException(
            "TRUNCATED", "more than " + proofHashesUsed + " other hashes", "none");
      }
      return others.get(proofHashesUsed++);
    }
  }

  private static int middle(int from, int to) {
    return from + Integer.highestOneBit(to - from - 1);
  }

  /** Groups entries by their signed list, in order of each list's first appearance. */
  public static <E extends ListedEntry> List<ListPart<E>> of(List<Listed<E>> listed) {
    Map<Signed<ObservationList>, List<Listed<E>>> byList = new LinkedHashMap<>();
    // Entries received together share one list object, and comparing lists by value is slow.
    IdentityHashMap<Signed<ObservationList>, List<Listed<E>>> byIdentity = new IdentityHashMap<>();
    for (Listed<E> one : listed) {
      byIdentity
          .computeIfAbsent(one.list(), list -> byList.computeIfAbsent(list, _ -> new ArrayList<>()))
          .add(one);
    }
    List<ListPart<E>> parts = new ArrayList<>(byList.size());
    byList.forEach((list, listEntries) -> parts.add(part(list, listEntries)));
    return parts;
  }

  private static <E extends ListedEntry> ListPart<E> part(
      Signed<ObservationList> list, List<Listed<E>> listEntries) {
    int count = list.body().count();
    List<@Nullable Listed<E>> byIndex = new ArrayList<>(Collections.nCopies(count, null));
    listEntries.forEach(one -> byIndex.set(one.index(), one));
    List<Listed<E>> included = new ArrayList<>(listEntries.size());
    List<Integer> indexes = new ArrayList<>(listEntries.size());
    List<E> entries = new ArrayList<>(listEntries.size());
    for (Listed<E> one : byIndex) {
      if (one != null) {
        included.add(one);
        indexes.add(one.index());
        entries.add(one.entry());
      }
    }
    List<Bytes32> others = new ArrayList<>();
    collect(included, 0, count, others);
    return new ListPart<>(list.body().epoch(), count, indexes, entries, others, list.signature());
  }

  /**
   * Collects the proof hashes that {@link RootCalculator} needs for the leaves from {@code from}
   * (inclusive) to {@code to} (exclusive).
   */
  private static <E extends ListedEntry> void collect(
      List<Listed<E>> included, int from, int to, List<Bytes32> others) {
    if (included.size() == to - from) {
      return;
    }
    int middle = middle(from, to);
    int rightStart = 0;
    while (rightStart < included.size() && included.get(rightStart).index() < middle) {
      rightStart++;
    }
    if (rightStart == 0) {
      others.add(included.getFirst().sibling(middle));
    } else {
      collect(included.subList(0, rightStart), from, middle, others);
    }
    if (rightStart == included.size()) {
      others.add(included.getFirst().sibling(middle));
    } else {
      collect(included.subList(rightStart, included.size()), middle, to, others);
    }
  }
}
