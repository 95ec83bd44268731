package network.assay.contracts.service;

import org.slf4j.LoggerFactory;
import org.xipki.pkcs11.wrapper.Logger;

/**
 * Redirects the PKCS#11 wrapper's messages to our log. By default the wrapper prints each login to
 * standard output, which would corrupt a command's output.
 */
final class HsmLog implements Logger {
  private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(HsmKey.class);

  @Override
  public void error(String format, Object... arguments) {
    LOG.error(format, arguments);
  }

  @Override
  public void warn(String format, Object... arguments) {
    LOG.warn(format, arguments);
  }

  /** Logs at debug level, because the wrapper reports every library, session and login. */
  @Override
  public void info(String format, Object... arguments) {
    LOG.debug(format, arguments);
  }

  @Override
  public void debug(String format, Object... arguments) {
    LOG.debug(format, arguments);
  }

  @Override
  public void trace(String format, Object... arguments) {
    LOG.trace(format, arguments);
  }

  @Override
  public boolean isWarnEnabled() {
    return LOG.isWarnEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return LOG.isDebugEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return LOG.isDebugEnabled();
  }

  @Override
  public boolean isTraceEnabled() {
    return LOG.isTraceEnabled();
  }
}
