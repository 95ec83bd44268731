package network.assay.oracle.models.vllm;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * A version of vLLM that a manifest can name as its renderer.
 *
 * @param pins libraries that vLLM leaves open, although they decide a prompt's tokens
 */
public record RendererRelease(String version, List<String> pins) {
  /**
   * Oldest first. A listing names its renderer for good, so add entries and never change one.
   * assay_routes.py must work with all of them, and the confidential VM's image must have them all.
   */
  static final List<RendererRelease> SUPPORTED =
      List.of(
          new RendererRelease(
              "0.36.0",
              List.of(
                  "transformers==5.27.1",
                  "tokenizers==0.23.3",
                  "jinja2==3.1.6",
                  "pillow==13.0.0",
                  "oss-harmony==0.0.12",
                  "mistral_common==1.13.1")));

  /** For new listings, and for the reference server. */
  static final RendererRelease NEWEST = SUPPORTED.getLast();

  public static Optional<RendererRelease> find(String version) {
    return SUPPORTED.stream().filter(release -> release.version.equals(version)).findFirst();
  }

  /** Anyone can write a manifest, so only a version of the table is ever installed. */
  static RendererRelease named(String version) {
    String supported =
        SUPPORTED.stream().map(RendererRelease::version).collect(Collectors.joining(", "));
    return find(version)
        .orElseThrow(() ->
            new ModelException(
                "The model needs the renderer of vLLM %.32s, but this release can install only %s. Update Assay."
                    .formatted(version.replaceAll("[^\\w.]", "?"), supported)));
  }

  public Path home() {
    return CacheFiles.cacheHome(System.getenv()).resolve("assay/renderer-" + version);
  }
}
