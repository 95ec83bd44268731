package network.assay.oracle.tools.device.trace;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;

/** The column from which a field of the class is read, and the unit of its plain numbers. */
record FieldColumn(int index, Field field, Heading heading, Optional<Unit> unit) {
  /** Units that weather exports often leave unstated, most common first. */
  private static final List<String> UNSTATED = List.of("hPa", "kPa", "inHg", "K", "F");

  private static final int CHOICES_MAX = 4;
  private static final Pattern MARKER =
      Pattern.compile("-?9{3,}(\\.9+)?|-99(\\.9+)?|-?[67]999|-?3276\\.?[78]|6553\\.?5");

  /** Gives each field the best column that holds numbers. */
  static List<FieldColumn> find(Sheet sheet, DeviceClass type, List<Heading> taken, Notes notes) {
    List<Heading> free = new ArrayList<>(sheet.headings());
    free.removeAll(taken);
    free.removeIf(heading -> type.compute() && PcSensors.namesCpuCore(heading));
    List<FieldColumn> found = new ArrayList<>();
    boolean isWholePc = type.compute() && PcSensors.areIn(sheet);
    if (isWholePc) {
      PcSensors.noteSeveralGpus(sheet, notes);
    }
    for (int index = 0; index < type.fields().size(); index++) {
      Field field = type.fields().get(index);
      List<Heading> candidates =
          isWholePc
              ? PcSensors.ofOneGpu(
                  free, field, found.stream().map(FieldColumn::heading).findFirst())
              : free;
      Optional<Heading> heading =
          byName(sheet, field, candidates, notes).or(() -> byUnit(sheet, type, field, free, notes));
      if (heading.isPresent()) {
        free.remove(heading.get());
        requireHemisphere(sheet, field, heading.get());
        FieldColumn stated =
            new FieldColumn(
                index,
                field,
                heading.get(),
                heading.get().unitFor(field).or(() -> Vendors.unit(sheet, field)));
        found.add(
            stated.unit.isPresent() || type.compute()
                ? stated
                : stated.inferred(sheet, type, notes).doubted(sheet, notes));
      }
    }
    return found;
  }

  private static void requireHemisphere(Sheet sheet, Field field, Heading heading) {
    if (Angles.isAngle(field) && sheet.mostly(heading, Angles::lacksHemisphere)) {
      throw new IllegalArgumentException(
          heading.label()
              + " looks like NMEA's degrees and minutes (ddmm.mm). Append the hemisphere to each value, as in 5010.1N, or write decimal degrees");
    }
  }

  private static Optional<Heading> byName(
      Sheet sheet, Field field, List<Heading> free, Notes notes) {
    List<Heading> fitting =
        free.stream()
            .filter(heading -> heading.rank(field) != Heading.NO_MATCH)
            .sorted(Comparator.comparingInt(heading -> heading.rank(field)))
            .filter(heading ->
                sheet.sample(heading).stream()
                    .anyMatch(cell -> sheet.numbers().read(cell, field).isPresent()))
            .limit(CHOICES_MAX)
            .toList();
    if (fitting.size() > 1 && !fitting.getFirst().isPreferredTo(fitting.get(1), field)) {
      notes.doubt(
          fitting.stream()
              .map(each ->
                  each.label()
                      + " with "
                      + each.option(
                          field.name()
                              + each.unitFor(field)
                                  .map(unit -> " [" + unit.name().replace("°", "") + "]")
                                  .orElse("")))
              .collect(
                  Collectors.joining(
                      ", or ",
                      "Several columns fit " + field.name() + ", and the first was used. Choose ",
                      ".")));
    }
    return fitting.stream().findFirst();
  }

  /**
   * Without a header, as after {@code --format=csv,noheader}, the cells' units identify the
   * columns. A column that changes is preferred, since limits and totals do not.
   */
  private static Optional<Heading> byUnit(
      Sheet sheet, DeviceClass type, Field field, List<Heading> free, Notes notes) {
    boolean firstOfUnit =
        type.fields().stream()
            .filter(f -> f.unit().equals(field.unit()))
            .findFirst()
            .orElseThrow()
            .equals(field);
    if (sheet.hasHeader() || !firstOfUnit) {
      return Optional.empty();
    }
    boolean cellsHaveUnits = sheet.headings().stream().anyMatch(h -> hasUnits(sheet, h, _ -> true));
    Optional<Heading> match =
        free.stream()
            .filter(heading -> heading.text().isEmpty())
            .filter(heading ->
                hasUnits(sheet, heading, unit -> unit.fits(field))
                    || (cellsHaveUnits
                        && field.unit().equals("Cel")
                        && isBareTemperature(sheet, heading)))
            .min(Comparator.comparing(h -> isConstant(sheet, h) && !isZero(sheet, h)));
    match.ifPresent(h -> {
      notes.add("The file has no header: " + h.label() + " was taken as " + field.name() + ".");
      notes.doubt("Confirm " + h.label() + " with " + h.option(field.name()) + ".");
    });
    return match;
  }

  private static boolean hasUnits(Sheet sheet, Heading heading, Predicate<Unit> test) {
    return sheet.mostly(
        heading,
        cell ->
            sheet.numbers().read(cell).flatMap(q -> Unit.of(q.unit())).filter(test).isPresent());
  }

  /** nvidia-smi prints temperatures, unlike other quantities, without a unit. */
  private static boolean isBareTemperature(Sheet sheet, Heading heading) {
    return sheet.mostly(heading, cell -> cell.matches("1[6-9]|[2-9]\\d"));
  }

  private static boolean isConstant(Sheet sheet, Heading heading) {
    return sheet.sample(heading).stream().distinct().count() == 1;
  }

  private static boolean isZero(Sheet sheet, Heading heading) {
    return quantities(sheet, heading).stream().allMatch(quantity -> quantity.value().signum() == 0);
  }

  private static List<Numbers.Quantity> quantities(Sheet sheet, Heading heading) {
    return sheet.sample(heading).stream().flatMap(c -> sheet.numbers().read(c).stream()).toList();
  }

  /** Assumes another unit only if the median is impossible in the class's own. */
  private FieldColumn inferred(Sheet sheet, DeviceClass type, Notes notes) {
    List<Numbers.Quantity> sample = new ArrayList<>(quantities(sheet, heading));
    sample.removeIf(quantity -> quantity.value().signum() < 0 && isMarker(quantity, type));
    if (sample.isEmpty()) {
      return this;
    }
    sample.sort(Comparator.comparing(Numbers.Quantity::value));
    Numbers.Quantity median = sample.get(sample.size() / 2);
    if (isPossible(median, type)) {
      return this;
    }
    for (String name : UNSTATED) {
      FieldColumn other = new FieldColumn(index, field, heading, Unit.of(name, field));
      if (other.isPossible(median, type)) {
        notes.add(heading.label() + " states no unit and was read as " + other.unitName() + ".");
        return other;
      }
    }
    return this;
  }

  private FieldColumn doubted(Sheet sheet, Notes notes) {
    List<String> units = Unit.of(unitName()).map(Unit::confusedWith).orElse(List.of());
    if (!units.isEmpty() && !hasUnits(sheet, heading, _ -> true)) {
      notes.doubt(
          "%s states no unit, and was read as %s. Confirm that with %s, or name another of %s."
              .formatted(
                  heading.label(),
                  unitName(),
                  heading.option(field.name() + " [" + unitName().replace("°", "") + "]"),
                  String.join(", ", units)));
    }
    return this;
  }

  /** Whether a logger wrote this impossible number, such as -9999, for a missing value. */
  boolean isMarker(Numbers.Quantity quantity, DeviceClass type) {
    return MARKER.matcher(quantity.value().stripTrailingZeros().toPlainString()).matches()
        && (quantity.value().intValue() <= -9999 || !isPossible(quantity, type));
  }

  /** Derives a class's first field, in watts, from the energy of each row's interval. */
  static Optional<FieldColumn> meanPower(Sheet sheet, DeviceClass type, List<OptionalLong> times) {
    Field field = type.fields().getFirst();
    long[] ms = times.stream().flatMapToLong(OptionalLong::stream).sorted().distinct().toArray();
    long stepS =
        IntStream.range(1, ms.length)
            .mapToLong(i -> (ms[i] - ms[i - 1]) / 1000)
            .sorted()
            .skip(Math.max(0, ms.length - 2) / 2)
            .findFirst()
            .orElse(0);
    return sheet.headings().stream()
        .filter(heading -> stepS > 0 && field.unit().equals("W") && isEnergyPerRow(sheet, heading))
        .findFirst()
        .flatMap(heading ->
            energyUnit(sheet, heading)
                .map(energy ->
                    new Unit(
                        energy.name() + " per " + stepS + " s",
                        "power",
                        energy.factor().divide(BigDecimal.valueOf(stepS), MathContext.DECIMAL64),
                        BigDecimal.ZERO))
                .map(power -> new FieldColumn(0, field, heading, Optional.of(power))));
  }

  /** Meters' exports name the start or the end of each interval, and often the unit in a column. */
  private static boolean isEnergyPerRow(Sheet sheet, Heading heading) {
    boolean hasIntervals =
        sheet.headings().stream()
            .anyMatch(each ->
                each.name()
                    .matches("(interval|period) (start|end|begin).*|(start|end) (date )?time"));
    return Vendors.isEnergyPerRow(heading)
        || (hasIntervals
            && heading.name().matches("energy|quantity|value|usage|production|generation")
            && energyUnit(sheet, heading).isPresent());
  }

  private static Optional<Unit> energyUnit(Sheet sheet, Heading heading) {
    Stream<String> inColumns =
        sheet.headings().stream()
            .filter(each -> each.name().matches("units?( of ?measure(ment)?)?|uom"))
            .map(each -> Set.copyOf(sheet.sample(each)))
            .filter(units -> units.size() == 1)
            .flatMap(Set::stream);
    return Stream.concat(Stream.of(heading.unit()), inColumns)
        .flatMap(name -> Unit.of(name).stream())
        .findFirst()
        .filter(unit -> unit.dimension().equals("energy"));
  }

  private boolean isPossible(Numbers.Quantity quantity, DeviceClass type) {
    long value = scaled(quantity).orElse(Field.VALUE_MAX);
    return type.rules().stream()
        .filter(rule -> rule.field() == index)
        .noneMatch(
            rule -> rule.check() instanceof Rule.Range r && (value < r.min() || value > r.max()));
  }

  String unitName() {
    return unit.map(Unit::name).orElse(field.unit());
  }

  /** Empty if the cell has a unit that cannot be converted to the field's. */
  OptionalLong scaled(Numbers.Quantity quantity) {
    Optional<Unit> target = Unit.of(field.unit());
    if (target.isEmpty()) {
      return OptionalLong.of(field.scale(quantity.value()));
    }
    Optional<Unit> from =
        quantity.unit().isEmpty() ? unit.or(() -> target) : Unit.of(quantity.unit(), field);
    return from.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(field.scale(from.get().convert(quantity.value(), target.get())));
  }
}
