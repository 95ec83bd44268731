package network.assay.testchain.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.models.store.ModelStore;
import network.assay.testchain.acceptance.NeedsAnvil;
import network.assay.testchain.acceptance.install.Dist;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link KubernetesStory} on a real cluster. A failed run keeps its folder and logs. */
@Tag("integration")
@Tag("deep")
@NeedsAnvil("It pauses mining to keep a job in flight.")
class KubernetesTest {
  @Test
  @Timeout(5_400)
  void aJobOutlivesItsCoordinatorPod(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    Shell shell = new Shell(folder);
    TestCluster.assumeAvailable(shell);
    TestCluster.run(shell, KubernetesStory.class, Dist.image());
  }

  @Test
  @Timeout(3_600)
  void bothDefaultReplicasSellChatsThroughAnUpdateAndADeath(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Shell shell = new Shell(folder);
    TestCluster.assumeAvailable(shell);
    Manifest model =
        HubModels.prepare(HubModels.CHAT, new Progress(new PrintWriter(System.out, true, UTF_8)))
            .manifest();
    // The cluster cannot reach the model hub.
    var _ = new ModelStore(folder.resolve("pv-objects/models")).loadTokenizer(model, _ -> {});
    Files.write(folder.resolve("model.json"), ManifestJson.write(model));
    TestCluster.run(shell, KubernetesChatStory.class, Dist.image());
  }
}
