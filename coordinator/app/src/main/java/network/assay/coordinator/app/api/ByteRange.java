package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A single HTTP byte range, as defined in RFC 9110 section 14.
 *
 * @param from the offset of the first byte
 * @param to the offset of the last byte, inclusive
 */
public record ByteRange(long from, long to) {
  private static final Pattern ONE = Pattern.compile("bytes=([0-9]{0,18})-([0-9]{0,18})");

  public long length() {
    return to - from + 1;
  }

  /**
   * Parses a Range header. Returns empty unless the header is a single valid byte range.
   *
   * @throws Unsatisfiable if the range contains none of the {@code total} bytes
   */
  public static Optional<ByteRange> parse(String header, long total) throws Unsatisfiable {
    Matcher parts = ONE.matcher(header.replace(" ", ""));
    if (!parts.matches() || (parts.group(1).isEmpty() && parts.group(2).isEmpty())) {
      return Optional.empty();
    }
    long from;
    long to = total - 1;
    if (parts.group(1).isEmpty()) { // A suffix range: the last N bytes.
      from = Math.max(0, total - Long.parseLong(parts.group(2)));
    } else {
      from = Long.parseLong(parts.group(1));
      if (!parts.group(2).isEmpty()) {
        long end = Long.parseLong(parts.group(2));
        if (end < from) {
          return Optional.empty();
        }
        to = Math.min(to, end);
      }
    }
    if (from > to) {
      throw new Unsatisfiable();
    }
    return Optional.of(new ByteRange(from, to));
  }

  public static final class Unsatisfiable extends Exception {
    private static final long serialVersionUID = 1L;
  }

  /** An annotation with the OpenAPI responses of a route that supports Range requests. */
  @Retention(RetentionPolicy.RUNTIME)
  @ApiResponse(
      responseCode = "200",
      description = "All bytes, sealed",
      content = @Content(mediaType = "application/octet-stream"))
  @ApiResponse(
      responseCode = "206",
      description = "One range",
      content = @Content(mediaType = "application/octet-stream"))
  @ApiResponse(responseCode = "416", description = "No such range")
  @interface Responses {}
}
