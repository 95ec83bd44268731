package network.assay.agent.app.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.support.PrintableText;

/** Removes credentials from findings, which may quote any server's or program's error. */
public final class Secrets {
  private static final String REMOVED = "[removed]";

  /** Shorter values, such as v3 in a URL, would match ordinary words. */
  private static final int LENGTH_MIN = 6;

  private static final Pattern ANY_URL =
      Pattern.compile("(?i)\\b(?<scheme>[a-z]{2,10}://)(?:[^/\\s]*@)?(?<host>[^/?#\\s]*)\\S*");
  private static final Pattern KEY =
      Pattern.compile("(?i)(0x)?[0-9a-f]{64,}|\\bhf_[a-z0-9]{20,}|\\bbearer \\S+");
  private static final Pattern SECRET_VARIABLE = Pattern.compile(".*(KEY|TOKEN|PASSWORD|SECRET)");

  private final List<String> values;

  /**
   * Collects the values to remove wherever they appear.
   *
   * @param files that hold an API key or a password
   */
  public Secrets(List<URI> urls, List<Path> files, Map<String, String> environment) {
    List<String> all = new ArrayList<>();
    urls.forEach(url -> all.addAll(parts(url)));
    files.forEach(file -> all.add(read(file)));
    environment.forEach((name, value) -> {
      if (SECRET_VARIABLE.matcher(name).matches()) {
        all.add(value);
      }
    });
    values =
        all.stream()
            .map(String::strip)
            .filter(value -> value.length() >= LENGTH_MIN)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  private static List<String> parts(URI url) {
    return Stream.of(
            url.getRawUserInfo(),
            url.getUserInfo(),
            url.getRawPath(),
            url.getPath(),
            url.getRawQuery(),
            url.getQuery())
        .filter(Objects::nonNull)
        .flatMap(part -> Stream.of(part.split("[/:&=]", -1)))
        .toList();
  }

  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(4096), UTF_8);
    } catch (IOException _) {
      // What cannot be read was not sent to any server either.
      return "";
    }
  }

  public Finding removeFrom(Finding finding) {
    return new Finding(
        removeFrom(finding.check()),
        finding.level(),
        removeFrom(finding.found()),
        removeFrom(finding.todo()));
  }

  String removeFrom(String text) {
    String clean = text;
    for (String value : values) {
      clean = clean.replace(value, REMOVED);
    }
    clean = ANY_URL.matcher(clean).replaceAll("${scheme}${host}");
    return PrintableText.ofProse(KEY.matcher(clean).replaceAll(REMOVED), " ", "");
  }
}
