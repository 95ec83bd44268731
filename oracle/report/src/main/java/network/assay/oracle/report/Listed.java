package network.assay.oracle.report;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.consensus.ListedEntry;
import network.assay.contracts.protocol.consensus.ObservationList;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a signed list with its Merkle path, verifiable without the other entries. By
 * construction, the entry and path always hash to the list's root. The signature is unverified.
 */
public final class Listed<E extends ListedEntry> implements Statement {
  /**
   * An inner Merkle node, shared by the entries below it. It references only its parent, so a
   * retained entry retains only its own path.
   */
  static final class Fork {
    /** Index of the first entry in this node's right subtree. */
    final int middle;

    final @Nullable Fork parent;
    Bytes32 left = Bytes32.ZERO;
    Bytes32 right = Bytes32.ZERO;

    Fork(int middle, @Nullable Fork parent) {
      this.middle = middle;
      this.parent = parent;
    }

    Bytes32 siblingOf(int index) {
      return index < middle ? right : left;
    }
  }

  private final E entry;
  private final int index;
  private final @Nullable Fork path;
  private final Signed<ObservationList> list;

  /**
   * @param path the entry's parent Merkle node; null if the list has only one entry
   */
  Listed(E entry, int index, @Nullable Fork path, Signed<ObservationList> list) {
    this.entry = entry;
    this.index = index;
    this.path = path;
    this.list = list;
  }

  /** Signs 1 to 256 entries as one list and returns each entry with its Merkle path. */
  static <E extends ListedEntry> List<Listed<E>> sign(
      long epoch, List<E> entries, Function<ObservationList, Signed<ObservationList>> signer) {
    List<Integer> all = IntStream.range(0, entries.size()).boxed().toList();
    return new ListPart<>(epoch, entries.size(), all, entries, List.of(), Signature.NONE)
        .open(signer);
  }

  public E entry() {
    return entry;
  }

  int index() {
    return index;
  }

  /** Returns this entry's sibling hash at the ancestor with the given {@link Fork#middle}. */
  Bytes32 sibling(int middle) {
    Fork fork = Objects.requireNonNull(path);
    while (fork.middle != middle) {
      fork = Objects.requireNonNull(fork.parent);
    }
    return fork.siblingOf(index);
  }

  public Signed<ObservationList> list() {
    return list;
  }

  public long epoch() {
    return list.body().epoch();
  }

  @Override
  public ObservationList body() {
    return list.body();
  }

  @Override
  public Signature signature() {
    return list.signature();
  }

  /** Returns the encoding {@code index u16 ‖ entry ‖ path}. */
  @Override
  public byte[] shown() {
    Bytes out = Bytes.start().u16(index).raw(entry.encode());
    for (Fork fork = path; fork != null; fork = fork.parent) {
      out.raw(fork.siblingOf(index));
    }
    return out.toArray();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Listed<?> that
        && index == that.index
        && entry.equals(that.entry)
        && list.equals(that.list);
  }

  @Override
  public int hashCode() {
    return 31 * index + list.hashCode();
  }

  @Override
  public String toString() {
    return entry + " as entry " + index + " of " + list;
  }
}
