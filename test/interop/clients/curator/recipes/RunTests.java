// Runs one JUnit class, and prints a line for each test: "result", its outcome, its name and the
// error, separated by tabs.

import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

public class RunTests {
  /** Curator's own build also runs a failed test twice more (rerunFailingTestsCount). */
  private static final int ATTEMPT_COUNT = 3;

  public static void main(String[] args) {
    List<DiscoverySelector> tests = List.of(args[0].contains("#") ? DiscoverySelectors.selectMethod(args[0]) : DiscoverySelectors.selectClass(args[0]));
    for (int attempt = 1; attempt <= ATTEMPT_COUNT && !tests.isEmpty(); attempt++) {
      tests = run(tests, attempt == ATTEMPT_COUNT ? "failed" : "retried");
    }
    // Some tests leave threads running.
    System.exit(0);
  }

  /** Returns the tests that failed. */
  private static List<DiscoverySelector> run(List<DiscoverySelector> tests, String failureOutcome) {
    List<DiscoverySelector> failed = new ArrayList<>();
    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(tests).build(), new TestExecutionListener() {
      @Override
      public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        boolean hasFailed = result.getStatus() == TestExecutionResult.Status.FAILED;
        if (!test.isTest() && !hasFailed) return;
        if (hasFailed) failed.add(DiscoverySelectors.selectUniqueId(test.getUniqueId()));
        String outcome = hasFailed ? failureOutcome : result.getThrowable().isPresent() ? "skipped" : "passed";
        String error = result.getThrowable().map(RunTests::describe).orElse("");
        System.out.println("\n" + String.join("\t", "result", outcome, test.getLegacyReportingName(), error));
      }
    });
    return failed;
  }

  private static String describe(Throwable error) {
    String text = error.toString();
    for (StackTraceElement frame : error.getStackTrace()) {
      if (frame.getClassName().matches("org\\.apache\\.curator\\..*Test.*")) {
        text += " at " + frame.getFileName() + ":" + frame.getLineNumber();
        break;
      }
    }
    return text.replaceAll("\\s+", " ");
  }
}
