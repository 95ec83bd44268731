package network.assay.coordinator.app.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.service.ConfigProblem;
import org.springframework.core.io.ClassPathResource;

/** Fills in Caddy's configuration. */
final class Caddyfile {
  private static final Pattern FIELD = Pattern.compile("<(\\w+)>");

  private Caddyfile() {}

  static String text(ServicesConfig config, Path storage, int gatePort) throws IOException {
    Map<String, String> fields =
        Map.of(
            "httpPort", Integer.toString(config.httpPort()),
            "httpsPort", Integer.toString(config.httpsPort()),
            "gatePort", Integer.toString(gatePort),
            // Idle connections count against a service's limit.
            "idleConnections", Integer.toString(Math.ceilDiv(config.connectionsMax(), 4)),
            "storage", quoted(storage),
            "bind", config.host().map(host -> "bind " + quoted(host)).orElse(""),
            "address", config.addressOf("{host}"),
            "issuer", issuer(config));
    String template =
        new ClassPathResource("assay/coordinator/Caddyfile").getContentAsString(UTF_8);
    return FIELD
            .matcher(template)
            .replaceAll(field ->
                Matcher.quoteReplacement(Objects.requireNonNull(fields.get(field.group(1)))))
        + wildcardSite(config);
  }

  /** With one issuer named, Caddy asks no other. */
  private static String issuer(ServicesConfig config) {
    if (config.localAuthority()) {
      return "issuer internal";
    }
    List<String> lines = new ArrayList<>(List.of("issuer acme {"));
    lines.add("\tdir " + quoted(config.acmeUrl()));
    lines.add("\ttest_dir " + quoted(config.acmeUrl()));
    config.acmeEmail().ifPresent(email -> lines.add("\temail " + quoted(email)));
    config
        .acmeRootFile()
        .ifPresent(file -> lines.add("\ttrusted_roots " + quoted(file.toAbsolutePath())));
    lines.add("}");
    return String.join("\n\t\t", lines);
  }

  private static String wildcardSite(ServicesConfig config) {
    return config
        .certificateFile()
        .map(file ->
            "\nhttps://*.%s {\n\ttls %s %s\n\timport service\n}\n"
                .formatted(
                    config.domain(),
                    quoted(file.toAbsolutePath()),
                    quoted(config.certificateKeyFile().orElseThrow().toAbsolutePath())))
        .orElse("");
  }

  private static String quoted(Object value) {
    String text = value.toString();
    if (text.matches("(?s).*[\"\\\\{}\\p{Cntrl}].*")) {
      throw new ConfigProblem(
          "Caddy cannot take a setting with quotes, braces or backslashes: " + text);
    }
    return '"' + text + '"';
  }
}
