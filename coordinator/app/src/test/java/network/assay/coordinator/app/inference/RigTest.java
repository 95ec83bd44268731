package network.assay.coordinator.app.inference;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Starts one rig for a test class, and disconnects each test's devices. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RigTest {
  InferenceRig rig;

  /** False for the market of release 0.2.0. */
  boolean clears() {
    return false;
  }

  @BeforeAll
  final void startRig(@TempDir Path folder) throws IOException {
    rig = new InferenceRig(folder, clears());
  }

  @AfterEach
  final void disconnectDevices() {
    rig.disconnectAll();
  }

  @AfterAll
  final void stopRig() {
    rig.close();
  }
}
