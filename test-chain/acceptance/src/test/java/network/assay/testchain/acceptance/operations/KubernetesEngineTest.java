package network.assay.testchain.acceptance.operations;

import java.nio.file.Path;
import network.assay.testchain.acceptance.NeedsAnvil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link KubernetesEngineStory} on a real cluster. A failed run keeps its folder and logs. */
@Tag("integration")
@Tag("deep")
@NeedsAnvil("Its chain runs inside the cluster's private network.")
class KubernetesEngineTest {
  @Test
  @Timeout(3_600)
  void podsMeetTheEnginesContractAndAJobInOneIsPaid(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Shell shell = new Shell(folder);
    TestCluster.assumeAvailable(shell);
    TestCluster.run(shell, KubernetesEngineStory.class);
  }
}
