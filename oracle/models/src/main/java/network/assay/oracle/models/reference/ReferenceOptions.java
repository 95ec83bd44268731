package network.assay.oracle.models.reference;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * What a reference server may use.
 *
 * @param device {@code cpu} or {@code cuda:N}; by default the first GPU, if there is one
 * @param memoryMb on that device; by default half of the free memory, or 90 % of a GPU's
 * @param threads 0 for one on each core
 */
public record ReferenceOptions(Optional<String> device, Optional<Long> memoryMb, int threads) {
  /** The pattern of a device's name. */
  public static final String DEVICES = "cpu|cuda:\\d{1,3}";

  public static final ReferenceOptions DEFAULT =
      new ReferenceOptions(Optional.empty(), Optional.empty(), 0);

  public ReferenceOptions {
    if (device.filter(name -> !name.matches(DEVICES)).isPresent()) {
      throw new ModelException(
          "A reference server's device is cpu, or a GPU such as cuda:0, and not "
              + device.get()
              + ".");
    }
    if (memoryMb.filter(megabytes -> megabytes < 1).isPresent() || threads < 0) {
      throw new ModelException("A reference server's memory and threads must be positive.");
    }
  }

  List<String> arguments() {
    List<String> words = new ArrayList<>();
    device.ifPresent(name -> words.addAll(List.of("--device", name)));
    memoryMb.ifPresent(limit -> words.addAll(List.of("--memory-mb", limit.toString())));
    if (threads > 0) {
      words.addAll(List.of("--threads", Integer.toString(threads)));
    }
    return words;
  }
}
