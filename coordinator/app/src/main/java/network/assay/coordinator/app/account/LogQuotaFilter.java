package network.assay.coordinator.app.account;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import network.assay.contracts.client.rpc.internal.LogQuota;
import org.springframework.web.filter.OncePerRequestFilter;

/** Keeps any one request from using up the RPC plan with a search of the chain. */
public final class LogQuotaFilter extends OncePerRequestFilter {
  /** Enough to find one job's or one payment's events, also with a narrow log range. */
  private static final int QUERIES_MAX = 200;

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    try (LogQuota _ = LogQuota.of(QUERIES_MAX)) {
      chain.doFilter(request, response);
    }
  }
}
