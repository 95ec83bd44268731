package network.assay.testchain.devnet;

import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Sends the logs of all roles in this process to a file, which keeps the terminal readable. */
public final class DevnetLogging {
  private DevnetLogging() {}

  /** Sets the log file for this module's logback.xml. Call it before any logger is created. */
  public static void to(Path file) {
    System.setProperty("assay.log", file.toString());
    // gRPC and Tomcat use the JDK's logging, which writes to the console by default.
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    Logger.getLogger("").setLevel(Level.WARNING);
  }
}
