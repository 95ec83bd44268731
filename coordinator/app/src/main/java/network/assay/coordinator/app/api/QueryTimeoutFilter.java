package network.assay.coordinator.app.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import network.assay.coordinator.app.store.QueryTimeout;
import org.springframework.web.filter.OncePerRequestFilter;

/** Keeps a visitor's GET request from holding a database connection for long. */
public final class QueryTimeoutFilter extends OncePerRequestFilter {
  @Override
  protected boolean shouldNotFilter(HttpServletRequest request) {
    return !request.getMethod().equals("GET") && !request.getMethod().equals("HEAD");
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    try (QueryTimeout.Scope _ = QueryTimeout.begin()) {
      chain.doFilter(request, response);
    }
  }
}
