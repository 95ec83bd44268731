package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;

/**
 * Builds a CSV table (RFC 4180, UTF-8, with a header line). Text that a spreadsheet would run as a
 * formula is escaped, because other users may have chosen it.
 */
final class Csv {
  private static final MediaType TYPE = MediaType.parseMediaType("text/csv;charset=UTF-8");

  private final StringBuilder out = new StringBuilder();

  Csv(List<String> columns) {
    add(columns.toArray());
  }

  /** Adds a row. A null value becomes an empty cell. */
  void add(@Nullable Object... cells) {
    out.append(Arrays.stream(cells).map(Csv::cell).collect(Collectors.joining(","))).append("\r\n");
  }

  private static String cell(@Nullable Object value) {
    if (value == null) {
      return "";
    }
    String text = value.toString();
    if (value instanceof String && !text.isEmpty() && "=+-@\t\r".indexOf(text.charAt(0)) >= 0) {
      text = "'" + text;
    }
    return text.matches("(?s).*[\",\r\n].*") ? '"' + text.replace("\"", "\"\"") + '"' : text;
  }

  ResponseEntity<byte[]> answer(String name) {
    return answer(name, ResponseEntity.ok());
  }

  ResponseEntity<byte[]> answer(String name, ResponseEntity.BodyBuilder response) {
    return response
        .contentType(TYPE)
        .header(HttpHeaders.CONTENT_DISPOSITION, "attachment; filename=\"" + name + "\"")
        .body(out.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** An annotation with the OpenAPI response of a route that returns CSV. */
  @Retention(RetentionPolicy.RUNTIME)
  @ApiResponse(
      responseCode = "200",
      description = "A table with a header line",
      content = @Content(mediaType = "text/csv"))
  @interface Response {}
}
