package network.assay.contracts.protocol.telemetry;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/** A parsed class file: what a kind of device reports, and the rules for its readings. */
public final class DeviceClass {
  public static final int BYTES_MAX = 16 * 1024;

  private final byte[] file;
  private final Bytes32 fileHash;
  private final Terms terms;
  private final List<Field> fields;
  private final List<MeasuredField> measuredFields;
  private final List<Rule> rules;
  private final List<Feed> feeds;
  private final Optional<Anomaly> anomaly;

  /** The scalar members of a class file. */
  record Terms(
      String name,
      String description,
      long periodS,
      long stakeMicros,
      HourGrade minimumGrade,
      boolean selfReported,
      boolean compute,
      int partsMax,
      Optional<String> powerField,
      Optional<MeasuredField> rewardField) {}

  DeviceClass(
      byte[] file,
      Terms terms,
      List<Field> fields,
      List<MeasuredField> measuredFields,
      List<Rule> rules,
      List<Feed> feeds,
      Optional<Anomaly> anomaly) {
    this.file = file.clone();
    this.fileHash = Keccak.hash(file);
    this.terms = terms;
    this.fields = List.copyOf(fields);
    this.measuredFields = List.copyOf(measuredFields);
    this.rules = List.copyOf(rules);
    this.feeds = List.copyOf(feeds);
    this.anomaly = anomaly;
  }

  /** Refuses an invalid file with the reason {@code MALFORMED_CLASS} and the member at fault. */
  public static DeviceClass parse(byte[] file) {
    return ClassParser.parse(file);
  }

  public byte[] file() {
    return file.clone();
  }

  public Bytes32 fileHash() {
    return fileHash;
  }

  public String name() {
    return terms.name();
  }

  /** The class under which such a device registers. */
  public Bytes32 id() {
    return Keccak.hashUtf8(name());
  }

  public String description() {
    return terms.description();
  }

  /** The sampling period on the default schedule; see {@link Schedule#periodMs}. */
  public long periodS() {
    return terms.periodS();
  }

  /** The stake that a provider needs for each device, in millionths of a dollar. */
  public long stakeMicros() {
    return terms.stakeMicros();
  }

  public HourGrade minimumGrade() {
    return terms.minimumGrade();
  }

  /** Whether the readings are claims that no physical rule constrains. */
  public boolean selfReported() {
    return terms.selfReported();
  }

  /** Whether the devices sell compute. They register under their card's class, such as h100. */
  public boolean compute() {
    return terms.compute();
  }

  public boolean admits(Bytes32 registeredClass) {
    return compute() || id().equals(registeredClass);
  }

  /** How many separate series a device may report, such as one for each card. */
  public int partsMax() {
    return terms.partsMax();
  }

  /** The field, in watts, from which a device's energy is derived. */
  public Optional<String> powerField() {
    return terms.powerField();
  }

  /** The fields that a device reports. */
  public List<Field> fields() {
    return fields;
  }

  public List<MeasuredField> measuredFields() {
    return measuredFields;
  }

  public boolean isMeasured() {
    return !measuredFields.isEmpty();
  }

  public boolean measures(MeasuredField.Quantity quantity) {
    return measuredFields.stream().anyMatch(field -> field.quantity() == quantity);
  }

  /** The measured rate that sponsored rewards are proportional to. */
  public Optional<MeasuredField> rewardField() {
    return terms.rewardField();
  }

  /** The reported or measured field of one of this class's feeds. */
  public Field fieldOf(Feed feed) {
    return Stream.concat(fields.stream(), measuredFields.stream().map(MeasuredField::field))
        .filter(field -> field.name().equals(feed.field()))
        .findFirst()
        .orElseThrow();
  }

  /** The position of a field, or -1. */
  public int indexOf(String fieldName) {
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).name().equals(fieldName)) {
        return i;
      }
    }
    return -1;
  }

  public List<Rule> rules() {
    return rules;
  }

  public List<Feed> feeds() {
    return feeds;
  }

  public Optional<Anomaly> anomaly() {
    return anomaly;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof DeviceClass that && fileHash.equals(that.fileHash);
  }

  @Override
  public int hashCode() {
    return fileHash.hashCode();
  }

  @Override
  public String toString() {
    return name();
  }
}
