package network.assay.agent.app.confidential;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import network.assay.oracle.collateral.CollateralException;
import network.assay.oracle.collateral.CollateralItem;
import network.assay.oracle.collateral.service.Backoff;
import network.assay.oracle.collateral.service.EvidenceQuestions;
import network.assay.oracle.collateral.service.Question;
import network.assay.oracle.collateral.service.ServiceEndpoints;
import network.assay.oracle.collateral.service.ServiceHttp;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.compose.CollateralNeeds;
import network.assay.oracle.verify.attest.compose.Need;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches collateral from Intel and NVIDIA, because nobody can put files into a confidential VM.
 * Verifiers check its signatures, so the network is not trusted. Thread-safe.
 */
public final class VendorCollateral {
  private static final Logger LOG = LoggerFactory.getLogger(VendorCollateral.class);

  /** OCSP responses last a day, so sales outlast an outage of 18 hours at the vendor. */
  private static final Duration RENEWAL = Duration.ofHours(6);

  private static final Duration RETRY = Duration.ofMinutes(5);

  private final ServiceEndpoints vendors;
  private final List<CollateralItem> fetched = new ArrayList<>();
  private Instant dueAt = Instant.MIN;

  public VendorCollateral(ServiceEndpoints vendors) {
    this.vendors = vendors;
  }

  /** The newest items of each kind and key. One that cannot be renewed is kept. */
  public synchronized List<CollateralItem> of(List<Evidence> evidence, Instant now) {
    if (!now.isBefore(dueAt)) {
      Set<Need> needs = new LinkedHashSet<>();
      evidence.forEach(piece -> needs.addAll(CollateralNeeds.of(piece)));
      List<String> problems = fetch(needs, now);
      problems.forEach(problem -> LOG.warn("Collateral is missing: {}", problem));
      dueAt = now.plus(problems.isEmpty() ? RENEWAL : RETRY);
    }
    return List.copyOf(fetched);
  }

  private List<String> fetch(Set<Need> needs, Instant now) {
    List<String> problems = new ArrayList<>();
    try (ServiceHttp http = new ServiceHttp(Backoff.defaults())) {
      List<Question> questions = new ArrayList<>();
      new EvidenceQuestions(http, vendors, () -> now).of(needs, "this machine", questions);
      for (Question question : questions) {
        try {
          question.ask(problems).forEach(item -> keep(item, now));
        } catch (CollateralException e) {
          problems.add(String.valueOf(e.getMessage()));
        }
      }
    }
    return problems;
  }

  /** An item that was signed a moment after {@code now} is not valid yet, so the last one stays. */
  private void keep(CollateralItem item, Instant now) {
    List<CollateralItem> earlier =
        fetched.stream()
            .filter(old -> old.kind() == item.kind() && old.key().equals(item.key()))
            .toList();
    fetched.removeAll(earlier);
    earlier.reversed().stream()
        .filter(old -> old.validity().covers(now))
        .findFirst()
        .ifPresent(fetched::add);
    fetched.add(item);
  }
}
