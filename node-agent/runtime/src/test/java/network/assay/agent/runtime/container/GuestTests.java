package network.assay.agent.runtime.container;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs test classes in another distribution, and reports on stdout. */
final class GuestTests implements TestExecutionListener {
  static final String PASSED = "Every test passed in the guest.";

  private GuestTests() {}

  /** The arguments are {@code CLASS} or {@code CLASS#METHOD}, in this package. */
  public static void main(String[] names) {
    LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
    for (String name : names) {
      String full = GuestTests.class.getPackageName() + "." + name;
      request.selectors(
          name.contains("#")
              ? DiscoverySelectors.selectMethod(full)
              : DiscoverySelectors.selectClass(full));
    }
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener, new GuestTests());
    TestExecutionSummary summary = listener.getSummary();
    long passed = summary.getTestsSucceededCount();
    System.out.println(passed + " of " + summary.getTestsFoundCount() + " tests passed.");
    // The guest has every tool, so a skipped test is a failure.
    if (passed > 0 && passed == summary.getTestsFoundCount() && summary.getFailures().isEmpty()) {
      System.out.println(PASSED);
    }
    System.exit(0);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    System.out.println(result.getStatus() + " " + test.getDisplayName());
    result.getThrowable().ifPresent(failure -> failure.printStackTrace(System.out));
  }
}
