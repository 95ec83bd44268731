package network.assay.coordinator.app.web;

import jakarta.servlet.http.HttpServletResponse;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/** Renders the errors of page controllers as HTML instead of JSON. */
@ControllerAdvice(basePackageClasses = PageProblems.class)
@Order(Ordered.HIGHEST_PRECEDENCE)
public class PageProblems {
  private static final Logger LOG = LoggerFactory.getLogger(PageProblems.class);

  private final PageFrame frame;

  public PageProblems(PageFrame frame) {
    this.frame = frame;
  }

  @ExceptionHandler
  String refused(RefusedException e, HttpServletResponse response, Model model) {
    return page(e.status(), e.detail(), response, model);
  }

  @ExceptionHandler({ChainUnavailable.class, StoreException.class})
  String unavailable(Exception e, HttpServletResponse response, Model model) {
    LOG.warn("a page failed: {}", e.getMessage());
    return page(
        503,
        "The chain or the database is not responding. Nothing is lost. Try again.",
        response,
        model);
  }

  private String page(int status, String detail, HttpServletResponse response, Model model) {
    response.setStatus(status);
    model.addAttribute("detail", detail);
    model.addAllAttributes(frame.bare());
    return "problem";
  }
}
