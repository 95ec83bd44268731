package network.assay.testchain.bench.busy.roles;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Objects;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.testchain.bench.busy.standin.PortForwarder;
import network.assay.testchain.devnet.DevnetLayout;
import network.assay.testchain.devnet.SimulatedHardware;
import tools.jackson.databind.json.JsonMapper;

/** Puts a network's agents into simulated TEEs, and makes its proxies seal every prompt. */
public final class SimulatedTees {
  private SimulatedTees() {}

  /** Call it before the roles start. */
  public static void install(Testnet network, Path folder) {
    DevnetLayout layout = new DevnetLayout(folder);
    Map<String, Object> attestation = SimulatedHardware.write(layout);
    for (OracleRole oracle : network.oracles()) {
      RoleProcess process = oracle.process();
      process.beforeStart(() ->
          process.editConfig("oracle.json", file -> file.putPOJO("attestation", attestation)));
    }
    for (AgentRole agent : network.agents()) {
      agent.process().beforeStart(() -> startOwnServers(agent, layout));
    }
    for (ProxyRole proxy : network.proxies()) {
      proxy
          .process()
          .addOptions(
              "--sealed",
              "--attestation-policy=" + attestation.get("policyFile"),
              "--attestation-simulator-root=" + attestation.get("simulatorRootFile"),
              "--attestation-simulator=" + Simulator.SENTENCE);
    }
  }

  /** An agent attests only servers that it has started, so the stand-ins get programs. */
  private static void startOwnServers(AgentRole agent, DevnetLayout layout) {
    RoleProcess process = agent.process();
    Path cache = process.folder().resolve("cache");
    Path renderer = cache.resolve("assay/renderer-" + RendererInstallation.VERSION);
    Path engine = process.folder().resolve("vllm");
    try {
      writeProgram(engine, agent.engine().url());
      writeProgram(renderer.resolve("bin/vllm"), agent.engine().renderer().url());
      Files.createFile(renderer.resolve("complete"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    process.setVariable("XDG_CACHE_HOME", cache);
    process.editConfig(
        "agent.json",
        config -> {
          config.withObject("/inference/models/0").remove("vllm");
          config.set("tee", JsonMapper.shared().valueToTree(SimulatedHardware.tee(layout, false)));
          config
              .withObject("/tee/checkpoints")
              .put("folder", process.folder().resolve("weights").toString())
              .put("program", engine.toString());
        });
  }

  private static void writeProgram(Path file, String standInUrl) throws IOException {
    String script =
        "#!/bin/sh\nexec '%s/bin/java' -Xmx64m -XX:+UseSerialGC -cp '%s' %s %d \"$@\"\n"
            .formatted(
                System.getProperty("java.home"),
                PortForwarder.class.getProtectionDomain().getCodeSource().getLocation().getPath(),
                PortForwarder.class.getName(),
                URI.create(standInUrl).getPort());
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Files.setPosixFilePermissions(
        Files.writeString(file, script), PosixFilePermissions.fromString("rwx------"));
  }
}
