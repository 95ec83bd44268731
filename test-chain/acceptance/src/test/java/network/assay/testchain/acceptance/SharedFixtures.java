package network.assay.testchain.acceptance;

import java.util.List;
import java.util.stream.Stream;
import network.assay.oracle.replay.EmbeddingModel;
import network.assay.oracle.replay.ModelRegistry;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Decides how long the networks and models live that several test classes use. */
public final class SharedFixtures implements LauncherSessionListener, TestExecutionListener {
  /** While these are open, a new network does not unpack, hash and load the weights again. */
  private List<EmbeddingModel> models = List.of();

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    session.getLauncher().registerTestExecutionListeners(this);
  }

  /** Stops a network before a class that does not share it, because it uses CPU time when idle. */
  @Override
  public void executionStarted(TestIdentifier test) {
    boolean isClass = test.getUniqueIdObject().getSegments().size() == 2;
    if (!isClass) {
      return;
    }
    if (!hasTag(test, "shared")) {
      SharedNetwork.stop();
    }
    if (!hasTag(test, "sharedInference")) {
      InferenceNetwork.Shared.stop();
    }
    if (models.isEmpty() && hasTag(test, "integration")) {
      models =
          Stream.of(ModelRegistry.MINI_LM_FP32, ModelRegistry.MINI_LM_INT8)
              .map(EmbeddingModel::load)
              .toList();
    }
  }

  @Override
  public void launcherSessionClosed(LauncherSession session) {
    SharedNetwork.stop();
    InferenceNetwork.Shared.stop();
    models.forEach(EmbeddingModel::close);
  }

  private static boolean hasTag(TestIdentifier test, String tag) {
    return test.getTags().contains(TestTag.create(tag));
  }
}
