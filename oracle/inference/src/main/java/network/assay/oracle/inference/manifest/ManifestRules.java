package network.assay.oracle.inference.manifest;

import java.util.List;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.inference.Surcharge;

/** What a manifest must satisfy. Anyone can publish one, so every field is untrusted. */
public final class ManifestRules {
  private static final Pattern HUB_ID =
      Pattern.compile("(?!.*(--|\\.\\.))\\w[\\w.-]{0,95}/\\w[\\w.-]{0,95}");
  private static final Pattern PLAIN_NAME = Pattern.compile("(?!0[xX])\\w[\\w.-]{0,95}");
  private static final Pattern COMMIT = Pattern.compile("[0-9a-f]{40}");
  private static final Pattern WORD = Pattern.compile("\\w[\\w.-]{0,31}");
  private static final int CONTEXT_TOKENS_MAX = 1 << 24;
  private static final long FILE_BYTES_MAX = 1L << 41;

  private ManifestRules() {}

  /** Whether the text has the form OWNER/NAME and is safe in a URL and as a folder name. */
  public static boolean isHubId(String text) {
    return HUB_ID.matcher(text).matches();
  }

  public static boolean isCommit(String text) {
    return COMMIT.matcher(text).matches();
  }

  /**
   * A name with a slash says where the files come from, so only that repository may have it.
   *
   * @param repository empty for local files
   */
  public static void checkName(String name, String repository) {
    if (!PLAIN_NAME.matcher(name).matches() && !(isHubId(name) && name.equals(repository))) {
      throw new ModelException(
          "A model's name must be the hub id of its own source, or up to 96 letters, digits, dots,"
              + " hyphens and underscores that do not start with 0x. Choose another with --name.");
    }
  }

  static void check(Manifest manifest) {
    checkName(manifest.name(), manifest.source().repository());
    require(WORD.matcher(manifest.kind()).matches(), "kind");
    require(WORD.matcher(manifest.precision()).matches(), "precision");
    require(
        manifest.contextTokens() > 0 && manifest.contextTokens() <= CONTEXT_TOKENS_MAX,
        "contextTokens");
    require(isValid(manifest.source()), "source");
    require(
        manifest.files().keySet().containsAll(List.of(Manifest.WEIGHTS, Manifest.TOKENIZER))
            && manifest.files().keySet().stream().allMatch(WORD.asMatchPredicate())
            && manifest.files().values().stream().allMatch(file -> file.bytes() <= FILE_BYTES_MAX),
        "files");
    require(hasValidBands(manifest), "bands");
    require(hasValidTerms(manifest), "settings");
  }

  /** Only a model that oracles re-run has a surcharge, and only the others have TEE settings. */
  private static boolean hasValidTerms(Manifest manifest) {
    String percent = manifest.settings().get(Manifest.SURCHARGE_PERCENT);
    boolean hasServing = !SealedServing.of(manifest).equals(SealedServing.DEFAULT);
    if (manifest.modelKind().isSealedOnly()) {
      return percent == null;
    }
    return !hasServing
        && (percent == null
            || (percent.matches("[1-9][0-9]{0,2}")
                && Integer.parseInt(percent) <= Surcharge.PERCENT_MAX));
  }

  private static boolean hasValidBands(Manifest manifest) {
    if (manifest.modelKind().isSealedOnly()) {
      return manifest.bands().isEmpty()
          && !manifest.hasReference()
          && !manifest.calibration().containsKey(Manifest.RULES_OUT);
    }
    return manifest.bands().getOrDefault(Manifest.DISTANCE, 0.0) > 0
        && manifest.bands().values().stream().allMatch(band -> Double.isFinite(band) && band >= 0);
  }

  private static boolean isValid(Manifest.Source source) {
    boolean local = source.repository().isEmpty() && source.revision().isEmpty();
    boolean pinned =
        isHubId(source.repository()) && isCommit(source.revision()) && !source.files().isEmpty();
    return (local || pinned)
        && source.files().stream().map(ModelFile::path).distinct().count() == source.files().size()
        && source.files().stream().allMatch(file -> file.bytes() <= FILE_BYTES_MAX);
  }

  private static void require(boolean valid, String field) {
    if (!valid) {
      throw new ModelException("The manifest's field \"" + field + "\" is not valid.");
    }
  }
}
