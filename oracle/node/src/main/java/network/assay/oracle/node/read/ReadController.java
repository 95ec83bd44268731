package network.assay.oracle.node.read;

import io.swagger.v3.oas.annotations.Operation;
import java.util.Optional;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Serves jobs, reports and committees under {@code /v1} (docs/reference/oracle-api.md). */
@RestController
public class ReadController {
  private static final int REPORTS_MAX = 50;

  private final ReadService service;

  ReadController(ReadService service) {
    this.service = service;
  }

  @Operation(summary = "Everything that this oracle knows of a job")
  @GetMapping(path = "/v1/jobs/{id}", produces = MediaType.APPLICATION_JSON_VALUE)
  Responses.Job job(@PathVariable("id") String id) {
    return service.job(number("a job id", id));
  }

  @Operation(summary = "One decided height")
  @GetMapping(path = "/v1/reports/{epoch}/{height}", produces = MediaType.APPLICATION_JSON_VALUE)
  Responses.Report report(
      @PathVariable("epoch") String epoch, @PathVariable("height") String height) {
    return service
        .report(number("an epoch", epoch), number("a height", height))
        .orElseThrow(() ->
            new ReadProblem(
                404,
                "UNDECIDED",
                "This oracle has no report at height " + height + " of epoch " + epoch + "."));
  }

  @Operation(summary = "Decided heights, newest first; pass a page's next as before")
  @GetMapping(path = "/v1/reports", produces = MediaType.APPLICATION_JSON_VALUE)
  Responses.Reports reports(
      @RequestParam("before") Optional<String> before,
      @RequestParam(name = "limit", defaultValue = "10") int limit) {
    if (limit < 1 || limit > REPORTS_MAX) {
      throw new ReadProblem(400, "OUT_OF_RANGE", "'limit' must be from 1 to " + REPORTS_MAX + ".");
    }
    String[] parts = before.orElse(Long.MAX_VALUE + "/0").split("/", -1);
    if (parts.length != 2) {
      throw new ReadProblem(400, "MALFORMED", "'before' must be EPOCH/HEIGHT.");
    }
    return service.reports(number("an epoch", parts[0]), number("a height", parts[1]), limit);
  }

  @Operation(summary = "The committee of an epoch, or of 'current'")
  @GetMapping(path = "/v1/committees/{epoch}", produces = MediaType.APPLICATION_JSON_VALUE)
  Responses.Committee committee(@PathVariable("epoch") String epoch) {
    long newest = service.currentEpoch();
    long wanted = epoch.equals("current") ? newest : number("an epoch", epoch);
    if (wanted < 1 || wanted > newest) {
      throw new ReadProblem(404, "UNKNOWN_EPOCH", "The epoch must be from 1 to " + newest + ".");
    }
    return service.committee(wanted);
  }

  /** Parses an unsigned 64-bit decimal from a request, and rejects anything else with 400. */
  public static long number(String what, String text) {
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw new ReadProblem(
          400, "MALFORMED", "Give " + what + " in decimal digits, not " + clip(text) + ".");
    }
  }

  private static String clip(String text) {
    return text.length() <= 40 ? text : text.substring(0, 40) + "…";
  }
}
