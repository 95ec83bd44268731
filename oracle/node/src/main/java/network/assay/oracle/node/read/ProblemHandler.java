package network.assay.oracle.node.read;

import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.service.JsonProblem;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.read.Responses.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.ServletRequestBindingException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.async.AsyncRequestNotUsableException;
import org.springframework.web.context.request.async.AsyncRequestTimeoutException;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;
import org.springframework.web.servlet.NoHandlerFoundException;

/** Maps exceptions to RFC 9457 problem responses with an additional {@code reason} field. */
@RestControllerAdvice
public class ProblemHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemHandler.class);

  @ExceptionHandler
  ResponseEntity<Problem> refused(ReadProblem e) {
    return answer(e.status(), e.reason(), String.valueOf(e.getMessage()));
  }

  @ExceptionHandler
  ResponseEntity<Problem> chain(ChainException e) {
    return answer(503, "CHAIN_UNAVAILABLE", String.valueOf(e.getMessage()));
  }

  /** Responds with 503. The cause is only logged, as it may name the operator's RPC endpoint. */
  @ExceptionHandler
  ResponseEntity<Problem> rpc(RpcException e) {
    LOG.debug("A request needed the chain: {}", e.getMessage());
    return answer(503, "CHAIN_UNAVAILABLE", "This oracle cannot read the chain now. Retry.");
  }

  @ExceptionHandler
  ResponseEntity<Problem> operator(OracleProblem e) {
    return answer(503, "NOT_NOW", String.valueOf(e.getMessage()));
  }

  @ExceptionHandler
  ResponseEntity<Problem> store(StoreException e) {
    return answer(503, "STORE_UNAVAILABLE", "This oracle cannot read its database now. Retry.");
  }

  @ExceptionHandler({
    ServletRequestBindingException.class,
    MethodArgumentTypeMismatchException.class
  })
  ResponseEntity<Problem> malformed(Exception e) {
    return answer(400, "MALFORMED", "A parameter is missing or invalid.");
  }

  @ExceptionHandler
  ResponseEntity<Problem> malformed(JsonProblem e) {
    return answer(400, "MALFORMED", String.valueOf(e.getMessage()));
  }

  @ExceptionHandler
  ResponseEntity<Problem> unknown(NoHandlerFoundException e) {
    return answer(404, "NO_SUCH_PAGE", "This path does not exist.");
  }

  @ExceptionHandler
  ResponseEntity<Problem> method(HttpRequestMethodNotSupportedException e) {
    return answer(405, "WRONG_METHOD", "This API is read-only.");
  }

  /** Handles a stream that ends because the server stops or the client disconnects. */
  @ExceptionHandler({AsyncRequestTimeoutException.class, AsyncRequestNotUsableException.class})
  void ended() {
    LOG.debug("a stream ended");
  }

  @ExceptionHandler
  ResponseEntity<Problem> other(RuntimeException e) {
    LOG.error("a question failed", e);
    return answer(500, "INTERNAL", "This oracle failed. Its log has the cause.");
  }

  static ResponseEntity<Problem> answer(int status, String reason, String detail) {
    return ResponseEntity.status(status)
        .contentType(MediaType.APPLICATION_PROBLEM_JSON)
        .body(Problem.of(status, reason, detail));
  }
}
