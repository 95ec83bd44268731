package network.assay.oracle.inference.workload;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;

/** Turns a published model into the files that the engine loads, and calibrates its audits. */
public interface Importer {
  /**
   * The result of a conversion.
   *
   * @param files by role
   */
  record Converted(
      String precision, int contextTokens, Map<String, Path> files, Map<String, String> settings) {}

  /**
   * The files that conversion needs, or none if the model is not of this kind.
   *
   * @param listing the relative paths of a repository or folder
   */
  List<String> select(List<String> listing, Optional<String> precision);

  /**
   * Narrows the selection once its small files can be read. If none remain, the model is not of
   * this kind after all, and the next workload is asked.
   *
   * @param source holds only those selected files that end in .json, .jinja or .txt
   */
  default List<String> refine(Path source, List<String> selected) {
    return selected;
  }

  /** Increase it when conversion or calibration changes, so that cached imports are redone. */
  default int version() {
    return 1;
  }

  /**
   * Fails for a model that cannot be converted, before its weights are downloaded.
   *
   * @param source holds only those selected files that end in .json, .jinja or .txt
   */
  default void check(Path source, List<String> selected, Optional<String> precision) {}

  /**
   * Converts the selected files. The same input gives the same bytes on every machine, because each
   * node converts for itself and compares hashes. Never runs code of the repository.
   *
   * @param source holds the selected files under their relative paths
   * @param target an empty folder
   */
  Converted convert(
      Path source,
      List<String> selected,
      Optional<String> precision,
      Path target,
      Consumer<String> progress);

  /**
   * Measures honest and cheaper runs, and sets the bands that separate them. Changes no settings.
   */
  Manifest calibrate(LocalModel model, Consumer<String> progress);

  /**
   * Makes the tokenizer file without the weights, where that is possible.
   *
   * @param source holds the small files, and only the start of the first GGUF file
   */
  default Optional<Path> tokenizer(Path source, List<String> selected, Path target) {
    return Optional.empty();
  }
}
