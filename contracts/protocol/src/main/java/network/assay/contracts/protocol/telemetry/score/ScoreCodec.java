package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.Measurement;

/** The canonical bytes of an hour's scores: the summary, then each device's score. */
final class ScoreCodec {
  private static final int VERSION = 1;

  /** Used only for hours with measurements, so that other hours keep their roots. */
  private static final int MEASURED_VERSION = 2;

  private ScoreCodec() {}

  static byte[] summary(HourScores scores) {
    int version = scores.measured().isEmpty() ? VERSION : MEASURED_VERSION;
    Bytes out = Bytes.start().u8(version).u64(scores.hour()).u32(scores.devices().size());
    out.u16(scores.aggregates().size());
    for (ClassAggregate aggregate : scores.aggregates()) {
      text(out, aggregate.className());
      text(out, aggregate.feed());
      out.u64(aggregate.value()).u8(aggregate.decimals()).u32(aggregate.devices());
    }
    if (version == MEASURED_VERSION) {
      out.u32(scores.measured().size());
      scores.measured().forEach(score -> measured(out, score));
    }
    return out.toArray();
  }

  static byte[] encode(HourScores scores) {
    Bytes out = Bytes.start().raw(summary(scores));
    scores.devices().forEach(score -> out.raw(encode(score)));
    return out.toArray();
  }

  static HourScores decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION && version != MEASURED_VERSION) {
      throw new ProtocolException("UNKNOWN_VERSION", "scores of version 1 or 2", version);
    }
    long hour = in.u64();
    int devices = in.length32(Integer.MAX_VALUE);
    List<ClassAggregate> aggregates =
        list(
            in.u16(),
            () -> new ClassAggregate(text(in), text(in), in.u64(), in.u8(), (int) in.u32()));
    int measuredDevices = version == VERSION ? 0 : in.length32(Integer.MAX_VALUE);
    List<MeasuredScore> measured = list(measuredDevices, () -> measured(in));
    HourScores scores = new HourScores(hour, list(devices, () -> score(in)), aggregates, measured);
    in.end();
    return scores;
  }

  static byte[] encode(DeviceScore score) {
    Bytes out = Bytes.start(512).raw(score.device()).raw(score.provider());
    text(out, score.className());
    out.raw(score.classFileHash()).u8(score.grade().code()).u16(score.quality());
    out.u8(score.eligible() ? 1 : 0).u16(score.batches()).u64(score.energyJ());
    out.u32(score.anomalyMilli() + 1L).u8(score.values().size());
    score.values().forEach((field, value) -> decimal(text(out, field), value));
    deductions(out, score.deductions());
    deductions(out, score.warnings());
    return out.toArray();
  }

  private static DeviceScore score(ByteReader in) {
    return new DeviceScore(
        in.address(),
        in.address(),
        text(in),
        in.bytes32(),
        grade(in.u8()),
        in.u16(),
        in.u8() != 0,
        in.u16(),
        in.u64(),
        (int) (in.u32() - 1),
        values(in),
        list(in.u8(), () -> deduction(in)),
        list(in.u8(), () -> deduction(in)));
  }

  private static void measured(Bytes out, MeasuredScore score) {
    score.median().writeTo(out);
    text(out, score.className()).u32(score.weight());
    score.fileWeights().forEach(out::u32);
  }

  private static MeasuredScore measured(ByteReader in) {
    Measurement median = Measurement.read(in);
    return new MeasuredScore(median, text(in), in.u32(), list(median.files().size(), in::u32));
  }

  private static HourGrade grade(int code) {
    return Stream.of(HourGrade.values())
        .filter(grade -> grade.code() == code)
        .findFirst()
        .orElseThrow(() -> new ProtocolException("OUT_OF_RANGE", "a grade from 0 to 2", code));
  }

  private static SortedMap<String, BigDecimal> values(ByteReader in) {
    SortedMap<String, BigDecimal> values = new TreeMap<>();
    for (int left = in.u8(); left > 0; left--) {
      values.put(text(in), decimal(in));
    }
    return values;
  }

  private static void deductions(Bytes out, List<Deduction> deductions) {
    out.u8(deductions.size());
    for (Deduction deduction : deductions) {
      text(out, deduction.rule());
      text(out, deduction.part());
      text(out, deduction.field());
      out.u64(deduction.timeMs()).u64(deduction.untilMs()).u32(deduction.readings());
      decimal(out, deduction.value());
      decimal(out, deduction.limit());
      text(out, deduction.source());
    }
  }

  private static Deduction deduction(ByteReader in) {
    return new Deduction(
        text(in),
        text(in),
        text(in),
        in.u64(),
        in.u64(),
        (int) in.u32(),
        decimal(in),
        decimal(in),
        text(in));
  }

  private static void decimal(Bytes out, BigDecimal value) {
    out.u64(value.unscaledValue().longValueExact()).u8(value.scale());
  }

  private static BigDecimal decimal(ByteReader in) {
    return BigDecimal.valueOf(in.u64(), in.u8());
  }

  private static Bytes text(Bytes out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return out.u8(bytes.length).raw(bytes);
  }

  private static String text(ByteReader in) {
    return new String(in.raw(in.u8()), StandardCharsets.UTF_8);
  }

  private static <T> List<T> list(int size, Supplier<T> reader) {
    List<T> list = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      list.add(reader.get());
    }
    return list;
  }
}
