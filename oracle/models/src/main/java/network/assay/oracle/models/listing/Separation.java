package network.assay.oracle.models.listing;

import java.util.List;

/**
 * Which controls an audit tells from the honest engines, by distance or by ratio.
 *
 * @param worstHonest the largest value of any honest answer
 */
record Separation(double worstHonest, List<Control> controls) {
  /** Another model may lie very far away, and limits near it would admit almost anything. */
  private static final double UNCHECKED_FACTOR_MAX = 4;

  /** A control, with the least value of its answers. */
  record Control(String engine, double least) {
    /** The set-up, without the program that ran it. */
    String name() {
      return engine.replaceFirst(".*? with ", "");
    }

    boolean isLessPrecise() {
      return !isOtherModel() && !name().equals(EngineSetup.FEWER_EXPERTS.name());
    }

    boolean isOtherModel() {
      return name().equals(EngineSetup.FEWER_LAYERS.name());
    }
  }

  /** A control of several machines counts only if each of them tells it apart. */
  List<Control> toldApart() {
    List<String> near = tooNear();
    return controls.stream().filter(control -> !near.contains(control.name())).toList();
  }

  List<String> tooNear() {
    return controls.stream()
        .filter(control -> control.least < Calibration.SEPARATION_MIN * worstHonest)
        .map(Control::name)
        .distinct()
        .toList();
  }

  boolean isComplete() {
    return toldApart().size() == controls.size();
  }

  boolean allowsListing() {
    return isComplete() || toldApart().stream().anyMatch(Control::isOtherModel);
  }

  /** The value below which all limits must stay. */
  double nearest() {
    if (isComplete() || !allowsListing()) {
      return least(controls);
    }
    return Math.min(least(toldApart()), UNCHECKED_FACTOR_MAX * worstHonest);
  }

  private static double least(List<Control> group) {
    return group.stream().mapToDouble(Control::least).min().orElseThrow();
  }
}
