package network.assay.contracts.service;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.HealthReading.Level;
import org.jspecify.annotations.Nullable;

/**
 * A process's health, which is the worst of its components' readings. Unknown is never healthy: it
 * is DOWN if there are no components, or if one returns null or throws.
 */
public final class Health {

  public record Component(String name, Level level, String reason) {}

  /**
   * The readings of all components.
   *
   * @param level the worst level among them
   */
  public record Report(Level level, List<Component> components) {
    public Report {
      components = List.copyOf(components);
    }

    public boolean isUp() {
      return level == Level.UP;
    }
  }

  private final Map<String, Supplier<HealthReading>> components = new LinkedHashMap<>();

  /** Adds a component under a unique name. The supplier must not block or do I/O. */
  public synchronized Health add(String name, Supplier<HealthReading> reading) {
    if (components.putIfAbsent(name, reading) != null) {
      throw new IllegalArgumentException("the component " + name + " reports its health already");
    }
    return this;
  }

  public synchronized Report report() {
    if (components.isEmpty()) {
      return new Report(
          Level.DOWN,
          List.of(new Component("health", Level.DOWN, "no component reports its health")));
    }
    List<Component> read = new ArrayList<>();
    Level worst = Level.UP;
    for (Map.Entry<String, Supplier<HealthReading>> entry : components.entrySet()) {
      HealthReading reading = read(entry.getValue());
      read.add(new Component(entry.getKey(), reading.level(), reading.reason()));
      worst = reading.level().compareTo(worst) > 0 ? reading.level() : worst;
    }
    return new Report(worst, read);
  }

  public synchronized Level level(String name) {
    return read(Objects.requireNonNull(components.get(name))).level();
  }

  /** Returns the supplier's reading, or DOWN if the supplier throws or returns null. */
  public static HealthReading read(Supplier<HealthReading> supplier) {
    try {
      @Nullable HealthReading reading = supplier.get();
      return reading == null ? HealthReading.down("no reading") : reading;
    } catch (RuntimeException e) {
      return HealthReading.down("the reading failed: " + e.getMessage());
    }
  }
}
