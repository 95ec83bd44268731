package network.assay.contracts.protocol;

import com.google.errorprone.annotations.Immutable;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A flat EIP-712 struct type. Java types by Solidity type: uint8, uint16 → Integer; uint32, uint40,
 * uint64 → Long (uint64 uses all bits, read as unsigned); wider uint → BigInteger; address → {@link
 * Address}; bytes32 → {@link Bytes32}.
 *
 * <p>Source: EIP-712, "Definition of encodeType" and "encodeData".
 */
@Immutable
@SuppressWarnings(
    "Immutable") // The list is unmodifiable and holds records. The array is never modified.
public final class StructType {
  public record Field(String type, String name) {
    boolean isNumber() {
      return type.startsWith("uint");
    }

    int bits() {
      return Integer.parseInt(type.substring("uint".length()));
    }
  }

  private final String signature;
  private final String name;
  private final List<Field> fields;
  private final int[] bits;
  private final Bytes32 typeHash;

  private StructType(String signature, String name, List<Field> fields) {
    this.signature = signature;
    this.name = name;
    this.fields = fields;
    this.bits = fields.stream().mapToInt(f -> f.isNumber() ? f.bits() : 256).toArray();
    this.typeHash = Keccak.hashUtf8(signature);
  }

  /** Parses {@code Name(type name,…)}. */
  public static StructType of(String signature) {
    int open = signature.indexOf('(');
    List<Field> fields = new ArrayList<>();
    for (String member : signature.substring(open + 1, signature.length() - 1).split(",", -1)) {
      int space = member.indexOf(' ');
      fields.add(new Field(member.substring(0, space), member.substring(space + 1)));
    }
    return new StructType(signature, signature.substring(0, open), List.copyOf(fields));
  }

  public String name() {
    return name;
  }

  public String signature() {
    return signature;
  }

  public List<Field> fields() {
    return fields;
  }

  public Bytes32 typeHash() {
    return typeHash;
  }

  public int wordsLength() {
    return 32 * fields.size();
  }

  /** Encodes the values as 32-byte ABI words, rejecting any that does not fit its type. */
  public byte[] encode(Object... values) {
    if (values.length != fields.size()) {
      throw new ProtocolException("WRONG_FIELD_COUNT", fields.size(), values.length);
    }
    byte[] words = new byte[wordsLength()];
    for (int i = 0; i < values.length; i++) {
      encodeField(words, 32 * (i + 1), i, values[i]);
    }
    return words;
  }

  /** Writes one field as the 32-byte word that ends at offset {@code end}. */
  private void encodeField(byte[] words, int end, int index, Object value) {
    switch (value) {
      case Address address -> put(words, end, address.toArray());
      case Bytes32 bytes -> put(words, end, bytes.toArray());
      case Integer small when small < 0 -> throw outOfRange(index, small);
      case Integer small -> encodeLong(words, end, index, small);
      case Long number -> encodeLong(words, end, index, number);
      default -> {
        BigInteger number = unsigned(fields.get(index), value);
        if (number.signum() < 0 || number.bitLength() > bits[index]) {
          throw outOfRange(index, number);
        }
        byte[] magnitude = number.toByteArray();
        int sign = magnitude.length > 32 ? 1 : 0;
        System.arraycopy(
            magnitude, sign, words, end - magnitude.length + sign, magnitude.length - sign);
      }
    }
  }

  /** Writes a non-negative long. For a uint64 field, all 64 bits are taken as unsigned. */
  private void encodeLong(byte[] words, int end, int index, long number) {
    int width = bits[index];
    if (width != 64 && (number < 0 || (width < 64 && number >>> width != 0))) {
      throw outOfRange(index, number);
    }
    for (int i = 1; i <= 8; i++) {
      words[end - i] = (byte) (number >>> (8 * (i - 1)));
    }
  }

  private static void put(byte[] words, int end, byte[] value) {
    System.arraycopy(value, 0, words, end - value.length, value.length);
  }

  private ProtocolException outOfRange(int index, Object got) {
    Field field = fields.get(index);
    return new ProtocolException(
        "OUT_OF_RANGE", name + "." + field.name() + " as " + field.type(), got);
  }

  private static BigInteger unsigned(Field field, Object value) {
    return switch (value) {
      case BigInteger big -> big;
      case Integer small -> BigInteger.valueOf(small);
      case Long number when field.bits() == 64 -> new BigInteger(Long.toUnsignedString(number));
      case Long number -> BigInteger.valueOf(number);
      default ->
          throw new ProtocolException("WRONG_TYPE", field.type(), value.getClass().getSimpleName());
    };
  }

  /** Decodes 32-byte ABI words, rejecting a wrong length or non-zero padding bits. */
  public Object[] decode(byte[] words) {
    if (words.length != wordsLength()) {
      throw new ProtocolException(
          "WRONG_LENGTH", wordsLength() + " bytes of " + name, words.length);
    }
    ByteReader in = new ByteReader(words);
    Object[] values = new Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = decodeField(fields.get(i), in.raw(32));
    }
    return values;
  }

  private Object decodeField(Field field, byte[] word) {
    if (field.type().equals("bytes32")) {
      return Bytes32.of(word);
    }
    BigInteger number = new BigInteger(1, word);
    int bits = field.type().equals("address") ? 160 : field.bits();
    if (number.bitLength() > bits) {
      throw new ProtocolException(
          "OUT_OF_RANGE", name + "." + field.name() + " as " + field.type(), number);
    }
    if (field.type().equals("address")) {
      return Address.of(word, 12);
    }
    if (bits <= 16) {
      return number.intValueExact();
    }
    return bits <= 64 ? (Object) number.longValue() : number;
  }

  /**
   * Maps each field's name to its value as text, in field order. Numbers are unsigned decimals, and
   * bytes and addresses are hex.
   */
  public Map<String, String> toText(Object... values) {
    Map<String, String> out = new LinkedHashMap<>();
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      boolean bytes = value instanceof Address || value instanceof Bytes32;
      out.put(
          fields.get(i).name(),
          bytes ? value.toString() : unsigned(fields.get(i), value).toString());
    }
    return out;
  }

  /** Encodes the text form as ABI words, rejecting missing, unknown and malformed fields. */
  public byte[] wordsFromText(Map<String, String> text) {
    if (text.size() != fields.size()) {
      throw new ProtocolException(
          "WRONG_FIELD_COUNT", fields.size() + " members of " + name, text.size());
    }
    Bytes out = Bytes.start();
    for (Field field : fields) {
      String value = text.get(field.name());
      if (value == null) {
        throw new ProtocolException("MISSING_FIELD", name + "." + field.name(), "nothing");
      }
      switch (field.type()) {
        case "address" -> out.raw(new byte[12]).raw(Address.fromHex(value));
        case "bytes32" -> out.raw(Bytes32.fromHex(value));
        default -> out.u256(number(field, value));
      }
    }
    return out.toArray();
  }

  private BigInteger number(Field field, String value) {
    if (value.isEmpty()
        || value.length() > 78
        || !value.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw new ProtocolException(
          "MALFORMED_NUMBER", name + "." + field.name() + " in decimal digits", value);
    }
    BigInteger number = new BigInteger(value);
    if (number.bitLength() > field.bits() || !number.toString().equals(value)) {
      throw new ProtocolException(
          "OUT_OF_RANGE", name + "." + field.name() + " as " + field.type(), value);
    }
    return number;
  }
}
