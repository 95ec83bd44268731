package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.support.AtomicWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SelfTestTest {
  private static final Set<ContainerFeature> RENTAL =
      Set.of(
          ContainerFeature.WRITABLE_ROOT, ContainerFeature.OPEN_NETWORK, ContainerFeature.RENTAL);

  @TempDir Path folder = Path.of("unset");

  /** Whether rentals get a working SSH server without any authorised key. */
  private volatile boolean dropsKeys;

  private ContainerHome home() throws IOException {
    return ContainerHome.open(folder, List.of(SelfTest.imageFolder(folder)), 64 << 20, 256 << 20);
  }

  private SelfTest on(String engine, OptIns optIns) throws Exception {
    Sandbox sandbox = Sandboxes.byName(engine, home().offering(optIns));
    Assumptions.assumeTrue(
        sandbox.unfit().isEmpty(), () -> "SKIPPED: " + sandbox.unfit().orElse(""));
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (dropsKeys && arguments[0] instanceof ContainerSpec spec) {
            arguments[0] = spec.withOptions(new RunOptions(spec.options().features(), Map.of()));
          }
          try {
            return method.invoke(sandbox, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    Object wrapped =
        Proxy.newProxyInstance(
            Sandbox.class.getClassLoader(), new Class<?>[] {Sandbox.class}, handler);
    return new SelfTest((Sandbox) wrapped, folder);
  }

  private SelfTest renting(List<String> blocked) throws Exception {
    var network =
        new OptIns.Network(
            1 << 20,
            false,
            blocked,
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    // The test rental has no volume, so the store is never called.
    return on(
        "podman",
        new OptIns(true, Optional.of(network), Optional.of(URI.create("http://store.invalid"))));
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    Sandboxes.removeTraces(home());
    assertThat(home().runs()).isEmptyDirectory();
  }

  @Test
  void theImageIsTheSameEachTimeAndRunsInBubblewrap() throws Exception {
    assertThat(on("bubblewrap", OptIns.NONE).failure(Set.of(), List.of())).isEmpty();
    assertThat(SelfTestImage.write(folder.resolve("a")))
        .isEqualTo(SelfTestImage.write(folder.resolve("b")));
  }

  @Test
  void aRentalPassesOnlyIfALoginWorks() throws Exception {
    SelfTest test = renting(List.of());
    assertThat(test.failure(RENTAL, List.of())).isEmpty();

    dropsKeys = true;
    assertThat(test.failure(RENTAL, List.of()).orElseThrow())
        .contains("SSH login failed", "Permission denied");
  }

  @Test
  void rulesThatTheFirewallRefusesAreNamed() throws Exception {
    SelfTest test = renting(List.of("192.0.2.0/99"));
    assertThat(test.failure(Set.of(ContainerFeature.OPEN_NETWORK), List.of()).orElseThrow())
        .contains("nft");
  }

  @Test
  void aGpuPassesOnlyIfItsHookRuns() throws Exception {
    SelfTest test = renting(List.of());
    String name = "self-test-" + home().journalId();
    Path cdi = Files.createDirectories(Path.of("/var/run/cdi")).resolve(name + ".yaml");
    AtomicWriter.STATE.write(
        cdi,
        """
        cdiVersion: "0.5.0"
        kind: assay.test/%s
        containerEdits: {deviceNodes: [{path: /dev/full}]}
        devices:
        - {name: good, containerEdits: {hooks: [{hookName: createContainer, path: /bin/true}]}}
        - {name: bad, containerEdits: {hooks: [{hookName: createContainer, path: /bin/false}]}}
        """
            .formatted(name));
    try {
      assertThat(test.failure(Set.of(), List.of("assay.test/" + name + "=good"))).isEmpty();
      assertThat(test.failure(Set.of(), List.of("assay.test/" + name + "=bad")).orElseThrow())
          .contains("hook");
    } finally {
      Files.delete(cdi);
    }
  }

  @Test
  void aGpuRentalNamesAMissingNode() throws Exception {
    SelfTest test = renting(List.of());
    String vendor = "self-test-" + home().journalId() + ".nvidia.com";
    Path cdi = Files.createDirectories(Path.of("/var/run/cdi")).resolve(vendor + ".yaml");
    AtomicWriter.STATE.write(
        cdi,
        """
        cdiVersion: "0.5.0"
        kind: %s/gpu
        containerEdits:
          deviceNodes: [{path: /dev/full}]
          mounts: [{containerPath: /dev/nvidiactl, hostPath: /dev/full, options: [bind]}]
        devices:
        - name: card
          containerEdits:
            mounts: [{containerPath: /dev/nvidia0, hostPath: /dev/full, options: [bind]}]
        - name: uvm
          containerEdits:
            mounts: [{containerPath: /dev/nvidia-uvm, hostPath: /dev/full, options: [bind]}]
        """
            .formatted(vendor));
    try {
      String card = vendor + "/gpu=card";
      assertThat(test.failure(RENTAL, List.of(card, vendor + "/gpu=uvm"))).isEmpty();
      assertThat(test.failure(RENTAL, List.of(card)).orElseThrow()).contains("no /dev/nvidia-uvm");
    } finally {
      Files.delete(cdi);
    }
  }
}
