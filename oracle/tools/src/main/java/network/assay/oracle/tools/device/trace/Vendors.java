package network.assay.oracle.tools.device.trace;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.telemetry.Field;
import tools.jackson.databind.json.JsonMapper;

/**
 * What is known about vendors' columns. It is apart from the classes, whose files are fixed on
 * chain.
 *
 * @param names for each field, best first, with the unit that a name implies
 * @param energyPerRow names of the energy of each row's interval
 * @param unitSystems a column, its values, and the units that each value means
 */
record Vendors(
    Map<String, List<String>> names,
    List<String> energyPerRow,
    Map<String, Map<String, List<String>>> unitSystems) {
  private static final Vendors KNOWN =
      JsonMapper.shared()
          .readValue(
              Objects.requireNonNull(Vendors.class.getResourceAsStream("vendors.json")),
              Vendors.class);
  private static final Map<String, List<Heading>> HEADINGS =
      KNOWN.names.entrySet().stream()
          .collect(
              Collectors.toMap(
                  Map.Entry::getKey,
                  each -> each.getValue().stream().map(name -> Heading.of(0, name, "")).toList()));

  static List<Heading> headings(Field field) {
    return HEADINGS.getOrDefault(field.name(), List.of());
  }

  static boolean isEnergyPerRow(Heading heading) {
    return KNOWN.energyPerRow.stream().anyMatch(heading.name()::equalsIgnoreCase);
  }

  /** The field's unit, if all rows name the same unit system. */
  static Optional<Unit> unit(Sheet sheet, Field field) {
    for (Heading heading : sheet.headings()) {
      Map<String, List<String>> systems = KNOWN.unitSystems.get(heading.text());
      if (systems != null && Set.copyOf(sheet.sample(heading)).size() == 1) {
        return systems.getOrDefault(sheet.sample(heading).getFirst(), List.of()).stream()
            .flatMap(name -> Unit.of(name, field).stream())
            .findFirst();
      }
    }
    return Optional.empty();
  }
}
