package network.assay.oracle.verify.attest.cbor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.verify.attest.AttestException;

/** One CBOR item. Floats, nested tags and bignums are unsupported, since no evidence uses them. */
public sealed interface CborValue {

  /** An integer (major types 0 and 1). The reader rejects values of 2^63 or more. */
  record Int(long value) implements CborValue {}

  record Bytes(byte[] value) implements CborValue {}

  /** A text string (major type 3) of well-formed UTF-8. */
  record Text(String value) implements CborValue {}

  record Array(List<CborValue> items) implements CborValue {}

  /** A map (major type 5) in encoded order, with distinct text or integer keys. */
  record Dictionary(Map<Object, CborValue> entries) implements CborValue {

    /** Looks up a key, which must be a {@link String} or a {@link Long}. */
    public Optional<CborValue> get(Object key) {
      return Optional.ofNullable(entries.get(key));
    }
  }

  /** A simple value: false (20), true (21), null (22) or undefined (23). */
  record Simple(int value) implements CborValue {
    public boolean isNull() {
      return value == 22 || value == 23;
    }
  }

  /** Returns this item as a byte string, or throws an error that names {@code what}. */
  default byte[] bytes(String what) {
    if (this instanceof Bytes(byte[] value)) {
      return value;
    }
    throw wrong(what, "a byte string");
  }

  /** Returns this item as a text string, or throws an error that names {@code what}. */
  default String text(String what) {
    if (this instanceof Text(String value)) {
      return value;
    }
    throw wrong(what, "a text string");
  }

  /** Returns this item as an integer, or throws an error that names {@code what}. */
  default long integer(String what) {
    if (this instanceof Int(long value)) {
      return value;
    }
    throw wrong(what, "an integer");
  }

  /** Returns this item as an array, or throws an error that names {@code what}. */
  default List<CborValue> array(String what) {
    if (this instanceof Array(List<CborValue> items)) {
      return items;
    }
    throw wrong(what, "an array");
  }

  /** Returns this item as a map, or throws an error that names {@code what}. */
  default Dictionary map(String what) {
    if (this instanceof Dictionary map) {
      return map;
    }
    throw wrong(what, "a map");
  }

  private AttestException wrong(String what, String want) {
    return new AttestException(
        "CBOR_TYPE", what + " is " + getClass().getSimpleName(), what + " as " + want);
  }
}
