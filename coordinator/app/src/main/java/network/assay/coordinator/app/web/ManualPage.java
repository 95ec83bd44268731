package network.assay.coordinator.app.web;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.coordinator.app.problem.RefusedException;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.AttributeProvider;
import org.commonmark.renderer.html.HtmlRenderer;
import org.commonmark.renderer.text.TextContentRenderer;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.servlet.ModelAndView;

/** {@code /manual}: the pages of {@code docs} that were built into this coordinator. */
@Controller
public class ManualPage {
  private static final List<Extension> TABLES = List.of(TablesExtension.create());
  private static final Parser PARSER = Parser.builder().extensions(TABLES).build();
  private static final TextContentRenderer TEXT = TextContentRenderer.builder().build();

  /** Returns a view for a page, and a response for an image. */
  @GetMapping("/manual/{*path}")
  Object page(@PathVariable("path") String path) throws IOException {
    if (path.isEmpty() || path.equals("/")) {
      return new ModelAndView("redirect:/manual/README.md");
    }
    ClassPathResource file =
        find(path)
            .orElseThrow(
                () -> RefusedException.notFound("NO_SUCH_PAGE", "The manual has no such page."));
    if (path.endsWith(".png")) {
      return ResponseEntity.ok()
          .contentType(MediaType.IMAGE_PNG)
          .body(file.getContentAsByteArray());
    }
    String html =
        HtmlRenderer.builder()
            .extensions(TABLES)
            .attributeProviderFactory(_ -> attributes(path))
            .build()
            .render(PARSER.parse(file.getContentAsString(StandardCharsets.UTF_8)));
    return new ModelAndView("manual", Map.of("html", html));
  }

  private static Optional<ClassPathResource> find(String path) {
    return Optional.of(path)
        .filter(name -> name.matches("/[\\w./-]{1,200}\\.(md|png)") && !name.contains(".."))
        .map(name -> new ClassPathResource("assay/coordinator/manual" + name))
        .filter(ClassPathResource::exists);
  }

  private static AttributeProvider attributes(String page) {
    return (node, tag, attributes) -> {
      switch (tag) {
        case "h1", "h2", "h3", "h4" -> attributes.put("id", anchor(TEXT.render(node)));
        // These scroll sideways, so the keyboard must reach them.
        case "pre", "table" -> attributes.put("tabindex", "0");
        case "a" ->
            attributes.computeIfPresent("href", (_, link) -> isServed(page, link) ? link : null);
        default -> {}
      }
    };
  }

  /** The manual's links use GitHub's anchors. */
  private static String anchor(String heading) {
    return heading.strip().toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  /** A link to a source file works only in a checkout, and becomes plain text here. */
  private static boolean isServed(String page, String link) {
    String file = link.replaceFirst("#.*", "");
    return file.isEmpty()
        || file.startsWith("https://")
        || find(StringUtils.cleanPath(StringUtils.applyRelativePath(page, file))).isPresent();
  }
}
