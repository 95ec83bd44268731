package network.assay.coordinator.app.services;

import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/** Asks DNS whether a custom domain names a service. */
record DomainProofs(Optional<String> server) {
  enum Verdict {
    PROVEN,
    MISSING,
    /** DNS did not answer. */
    UNKNOWN
  }

  /** Blocks for a few seconds at most. */
  @SuppressWarnings("BanJNDI") // A domain cannot name another provider, and TXT records are text.
  Verdict check(String domain, String serviceHost) {
    ServiceTerms.requireDomain(domain);
    try {
      DirContext dns = new InitialDirContext(environment());
      try {
        Attribute records =
            dns.getAttributes(ServiceTerms.proofRecord(domain), new String[] {"TXT"}).get("TXT");
        return records != null && records.contains(serviceHost) ? Verdict.PROVEN : Verdict.MISSING;
      } finally {
        dns.close();
      }
    } catch (NameNotFoundException _) {
      return Verdict.MISSING;
    } catch (NamingException _) {
      return Verdict.UNKNOWN;
    }
  }

  @SuppressWarnings("JdkObsolete") // JNDI takes no other map.
  private Hashtable<String, String> environment() {
    return new Hashtable<>(
        Map.of(
            Context.INITIAL_CONTEXT_FACTORY,
            "com.sun.jndi.dns.DnsContextFactory",
            Context.PROVIDER_URL,
            server.map(address -> "dns://" + address).orElse("dns:"),
            "com.sun.jndi.dns.timeout.retries",
            "2"));
  }
}
