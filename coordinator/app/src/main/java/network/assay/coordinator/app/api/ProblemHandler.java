package network.assay.coordinator.app.api;

import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.problem.ProblemJson;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.StoreException;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.ServletRequestBindingException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.servlet.NoHandlerFoundException;
import org.springframework.web.servlet.resource.NoResourceFoundException;

/** Turns every exception into {@link ProblemJson}. */
@RestControllerAdvice
public class ProblemHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemHandler.class);
  private static final String RETRY_AFTER_S = "2";

  @ExceptionHandler
  ResponseEntity<ProblemJson> refused(RefusedException e) {
    return answer(e.status(), e.toProblem());
  }

  @ExceptionHandler
  ResponseEntity<ProblemJson> requestRefused(RequestRefused e) {
    return answer(e.status(), ProblemJson.of(e, List.of()));
  }

  @ExceptionHandler
  ResponseEntity<ProblemJson> malformed(ProtocolException e) {
    return answer(400, problem(400, e.reason(), String.valueOf(e.getMessage())));
  }

  @ExceptionHandler
  ResponseEntity<ProblemJson> chain(ChainUnavailable e) {
    return answer(503, problem(503, "CHAIN_UNAVAILABLE", String.valueOf(e.getMessage())));
  }

  @ExceptionHandler({StoreException.class, DataAccessException.class})
  ResponseEntity<ProblemJson> store(RuntimeException e) {
    return answer(503, ProblemJson.of(internal(e), List.of()));
  }

  @ExceptionHandler
  ResponseEntity<ProblemJson> missing(ServletRequestBindingException e) {
    return answer(400, problem(400, "MISSING_FIELD", String.valueOf(e.getMessage())));
  }

  @ExceptionHandler({NoResourceFoundException.class, NoHandlerFoundException.class})
  ResponseEntity<ProblemJson> unknown(Exception e) {
    return answer(404, problem(404, "NO_SUCH_PAGE", "there is nothing at this path"));
  }

  @ExceptionHandler
  ResponseEntity<ProblemJson> method(HttpRequestMethodNotSupportedException e) {
    return answer(405, problem(405, "WRONG_METHOD", String.valueOf(e.getMessage())));
  }

  /** Handles a client that disconnected or sent its request body too slowly. */
  @ExceptionHandler
  @Nullable ResponseEntity<ProblemJson> brokeOff(IOException e, HttpServletResponse response) {
    if (response.isCommitted()) {
      return null; // The response has already begun, so no error can be sent.
    }
    return answer(400, problem(400, "BODY_BROKE_OFF", "the request's body ended early"));
  }

  @ExceptionHandler
  ResponseEntity<ProblemJson> other(Exception e) {
    return requestRefused(internal(e));
  }

  /** Converts any failure into a response that is safe to show to a client. */
  public static RequestRefused refusal(RuntimeException failure) {
    return switch (failure) {
      case RequestRefused refused -> refused;
      case RefusedException e -> new RequestRefused(e.status(), e.reason(), "", e.detail());
      case ProtocolException e ->
          new RequestRefused(400, e.reason(), "", String.valueOf(e.getMessage()));
      case CancellationException _ -> RequestRefused.invalid("", "The client has disconnected.");
      // Hide the cause, because it can contain the RPC URL with an API key.
      case ChainUnavailable _ ->
          new RequestRefused(
              503, "CHAIN_UNAVAILABLE", "", "The chain is not responding. Try again shortly.");
      default -> internal(failure);
    };
  }

  /** Logs an unexpected failure, and returns a generic error that hides its details. */
  public static RequestRefused internal(Exception e) {
    if (e instanceof StoreException || e instanceof DataAccessException) {
      LOG.warn("a request failed: {}", e.getMessage()); // No stack trace is needed for an outage.
      return new RequestRefused(503, "DATABASE_UNAVAILABLE", "", "the database is not responding");
    }
    LOG.error("a request failed", e);
    return new RequestRefused(
        500, "INTERNAL", "", "The coordinator failed. Its log has the cause.");
  }

  private static ProblemJson problem(int status, String reason, String detail) {
    return ProblemJson.of(new RequestRefused(status, reason, "", detail), List.of());
  }

  private static ResponseEntity<ProblemJson> answer(int status, ProblemJson problem) {
    ResponseEntity.BodyBuilder answer = ResponseEntity.status(HttpStatusCode.valueOf(status));
    if (status == 503 || status == 429) {
      answer.header("Retry-After", RETRY_AFTER_S);
    }
    return answer.contentType(MediaType.APPLICATION_PROBLEM_JSON).body(problem);
  }
}
