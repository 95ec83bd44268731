package network.assay.oracle.models.gguf;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.ModelException;

/** Chooses the files of a repository or folder from which a GGUF model is made. */
final class GgufSelection {
  private static final List<String> REQUIRED =
      List.of("config.json", "tokenizer.json", "tokenizer_config.json");
  private static final Pattern SHARD = Pattern.compile("model-\\d+-of-\\d+\\.safetensors");
  private static final Pattern SPLIT_GGUF = Pattern.compile("(.*)-\\d{5}-of-(\\d{5})\\.gguf");

  private GgufSelection() {}

  static List<String> select(List<String> listing, Optional<String> precision) {
    if (listing.contains("modules.json")) {
      return List.of(); // A sentence-transformers model.
    }
    List<String> ggufs =
        listing.stream()
            .filter(GgufSelection::isModel)
            .filter(path -> !SPLIT_GGUF.matcher(path).matches() || path.contains("-00001-of-"))
            .sorted()
            .toList();
    String type = precision.orElse(Quantization.DEFAULT);
    Optional<String> named =
        precision
            .map(Stream::of)
            .orElseGet(() -> Stream.of("BF16", "F16", "F32", type))
            .flatMap(wanted ->
                ggufs.stream()
                    .filter(path -> names(path, wanted))
                    .min(Comparator.comparing(SPLIT_GGUF.asMatchPredicate()::test))
                    .stream())
            .findFirst();
    if (named.isPresent()) {
      return parts(named.get(), listing);
    }
    List<String> safetensors = safetensors(listing);
    if (!safetensors.isEmpty() || ggufs.isEmpty()) {
      return safetensors;
    }
    if (ggufs.size() > 1) {
      throw new ModelException(
          "No GGUF file has %s in its name. Choose one of these with --quant: %s."
              .formatted(type, ggufs.stream().limit(40).collect(Collectors.joining(", "))));
    }
    return parts(ggufs.getFirst(), listing);
  }

  static boolean isModel(String path) {
    String lower = path.toLowerCase(Locale.ROOT);
    return lower.endsWith(".gguf") && !lower.contains("mmproj") && !lower.endsWith("imatrix.gguf");
  }

  /** Whether the file name has the type as a word: F16 is not in BF16, nor Q6_K in Q6_K_L. */
  static boolean names(String path, String type) {
    String word = type.equalsIgnoreCase("F16") ? "FP?16" : Pattern.quote(type);
    return Pattern.compile("(?i)(?<![a-z0-9])" + word + "[.-]").matcher(path).find();
  }

  private static List<String> parts(String first, List<String> listing) {
    Matcher split = SPLIT_GGUF.matcher(first);
    if (!split.matches()) {
      return List.of(first);
    }
    int count = Math.max(1, Integer.parseInt(split.group(2)));
    List<String> parts = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      parts.add(partName(split.group(1), number, count));
      if (!listing.contains(parts.getLast())) {
        throw new ModelException(
            "The split GGUF file lacks its part "
                + parts.getLast()
                + ". Give the folder or repository with all parts.");
      }
    }
    return parts;
  }

  static String partName(String stem, int number, int count) {
    return String.format(Locale.ROOT, "%s-%05d-of-%05d.gguf", stem, number, count);
  }

  private static List<String> safetensors(List<String> listing) {
    Predicate<String> isWeights =
        listing.contains("model.safetensors")
            ? "model.safetensors"::equals
            : SHARD.asMatchPredicate();
    if (!listing.containsAll(REQUIRED) || listing.stream().noneMatch(isWeights)) {
      return List.of();
    }
    return listing.stream()
        .filter(isWeights.or(REQUIRED::contains).or("chat_template.jinja"::equals))
        .sorted()
        .toList();
  }
}
