import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs test classes of one module: {@code TestWorker RESULT_FOLDER TAG_EXPRESSION CLASS...}.
 *
 * <p>Several workers can share one list of classes. A worker claims a class by creating its result
 * file. The file has one tab-separated line for each test (outcome, name, reason, milliseconds). It
 * ends with {@code finished} and the milliseconds of wall and CPU time, so a crash shows as a file
 * without that line. Classes that are joined by commas go to the worker that claims the first.
 *
 * <p>{@code CLASS#one#two} selects methods, whatever their tags. The method {@code *} stands for
 * the class's tests that are not deep, or for all of them if it has only deep tests.
 */
public final class TestWorker implements TestExecutionListener {
  private static final PostDiscoveryFilter NOT_DEEP = TagFilter.excludeTags("deep");

  /** The CPU time that earlier classes have reported. The first also reports the JVM's start. */
  private static long reportedCpuMs;

  private final PrintStream results;
  private long testStartNs = System.nanoTime();

  private TestWorker(PrintStream results) {
    this.results = results;
  }

  public static void main(String[] args) {
    int status = 1;
    try (var session = LauncherFactory.openSession()) {
      for (String group : List.of(args).subList(2, args.length)) {
        runUnlessClaimed(session.getLauncher(), Path.of(args[0]), args[1], group.split(","));
      }
      status = 0;
    } catch (IOException | RuntimeException | Error e) {
      e.printStackTrace();
    } finally {
      // Tests may leave threads that would keep the JVM alive.
      System.exit(status);
    }
  }

  private static void runUnlessClaimed(Launcher launcher, Path folder, String tags, String[] group)
      throws IOException {
    for (String selector : group) {
      List<String> parts = List.of(selector.split("#"));
      String name = parts.getFirst();
      try (var file = Files.newOutputStream(folder.resolve(name), StandardOpenOption.CREATE_NEW)) {
        System.out.println("Running " + name);
        var worker = new TestWorker(new PrintStream(file, true, UTF_8));
        worker.run(launcher, tags, name, parts.subList(1, parts.size()));
      } catch (FileAlreadyExistsException claimed) {
        return;
      }
    }
  }

  private void run(Launcher launcher, String tags, String name, List<String> methods) {
    long start = System.nanoTime();
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(name));
    if (!methods.isEmpty()) {
      var shallow = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(name));
      boolean isAllDeep = !launcher.discover(shallow.filters(NOT_DEEP).build()).containsTests();
      request.filters(named(methods, isAllDeep));
    }
    if (launcher.discover(request.build()).containsTests()) {
      launcher.execute(request.filters(TagFilter.includeTags(tags)).build(), this);
    } else {
      write("failed", "", "JUnit finds no test in this class.");
    }
    // A test that leaves the interrupt flag set must not fail the next class.
    Thread.interrupted();
    long cpuMs = Math.max(0, CpuTime.millis() - reportedCpuMs);
    reportedCpuMs += cpuMs;
    results.println("finished\t" + (System.nanoTime() - start) / 1_000_000 + "\t" + cpuMs);
  }

  private static PostDiscoveryFilter named(List<String> methods, boolean isAllDeep) {
    return test -> {
      boolean isNamed =
          test.getSource().orElse(null) instanceof MethodSource source
              && methods.contains(source.getMethodName());
      boolean isDefault = isAllDeep || NOT_DEEP.apply(test).included();
      return FilterResult.includedIf(isNamed || (methods.contains("*") && isDefault));
    };
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    testStartNs = System.nanoTime();
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    testStartNs = System.nanoTime();
    write("skipped", nameOf(test), reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Throwable cause = result.getThrowable().orElse(null);
    switch (result.getStatus()) {
      case SUCCESSFUL -> {
        if (test.isTest()) {
          write("passed", nameOf(test), "");
        }
      }
      case ABORTED -> write("skipped", nameOf(test), cause == null ? "" : cause.getMessage());
      case FAILED -> {
        write("failed", nameOf(test), String.valueOf(cause));
        System.out.println("FAILED " + test.getUniqueId());
        result.getThrowable().ifPresent(Throwable::printStackTrace);
      }
    }
  }

  /** Empty for the class as a whole, whose setup may fail or be skipped. */
  private static String nameOf(TestIdentifier test) {
    boolean isClass = test.getUniqueIdObject().getSegments().size() <= 2;
    return isClass ? "" : test.getLegacyReportingName();
  }

  private void write(String outcome, String test, String reason) {
    String millis = Long.toString((System.nanoTime() - testStartNs) / 1_000_000);
    results.println(String.join("\t", outcome, oneLine(test), oneLine(reason), millis));
  }

  private static String oneLine(String text) {
    return text == null ? "" : text.strip().replaceAll("\\s+", " ");
  }
}
