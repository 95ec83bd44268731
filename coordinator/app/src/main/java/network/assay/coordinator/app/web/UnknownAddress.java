package network.assay.coordinator.app.web;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.NoHandlerFoundException;
import org.springframework.web.servlet.resource.NoResourceFoundException;

/** Shows browsers an HTML page for an unknown URL. Other clients get the API's problem JSON. */
@Order(Ordered.HIGHEST_PRECEDENCE)
public class UnknownAddress implements HandlerExceptionResolver {
  private final PageFrame frame;

  public UnknownAddress(PageFrame frame) {
    this.frame = frame;
  }

  @Override
  public @Nullable ModelAndView resolveException(
      HttpServletRequest request,
      HttpServletResponse response,
      @Nullable Object handler,
      Exception e) {
    boolean isNothingThere =
        e instanceof NoHandlerFoundException || e instanceof NoResourceFoundException;
    if (!isNothingThere || !wantsPage(request)) {
      return null;
    }
    return new ModelAndView("problem", frame.bare(), HttpStatus.NOT_FOUND)
        .addObject(
            "detail",
            "There is nothing at this address. If you followed a link, see that it was copied"
                + " whole; all else is found from the start.");
  }

  /** Whether the Accept header names HTML explicitly, as browsers do and API clients do not. */
  private static boolean wantsPage(HttpServletRequest request) {
    String accept = request.getHeader(HttpHeaders.ACCEPT);
    return accept != null && accept.contains(MediaType.TEXT_HTML_VALUE);
  }
}
