package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ServiceOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The options of Compose services on this machine's podman. */
@Tag("integration")
@Tag("deep")
class ServicesHostTest {
  @TempDir Path folder = Path.of("unset");
  private ImageDigest image;
  private ContainerHome home;
  private Sandbox sandbox;

  @BeforeEach
  void open() throws Exception {
    assumeTrue(PodmanSetup.missing().isEmpty(), "SKIPPED: it needs podman and root");
    image = TestImage.busybox(folder.resolve("images/busybox"));
    home =
        ContainerHome.open(
                folder.resolve("state"), List.of(folder.resolve("images")), 64 << 20, 256 << 20)
            .offering(new OptIns(true, Optional.empty(), Optional.empty()));
    sandbox = Sandboxes.byName("podman", home);
  }

  @AfterEach
  void close() throws Exception {
    if (sandbox != null) {
      sandbox.sweep(Set.of());
      Sandboxes.removeTraces(home);
    }
  }

  @Test
  void aServiceGetsItsSettings() throws Exception {
    ContainerSpec spec =
        job(
            "echo other=$KEY.",
            "{}",
            "echo id=$(id -u) files=$(ulimit -n) \"$KEY\"; touch /x; cat /etc/hosts /proc/mounts; grep Cap /proc/self/status"
                + "; touch /assay/out/a /v/a /scratch/a",
"""
{"user":"1000:1000", "env":{"KEY":"a\\nb"}, "readOnly":true, "hosts":["alias"],
 "shmBytes":1048576, "tmpfs":[{"target":"/scratch","options":["size=2m"]}],
 "ulimits":[{"name":"nofile","soft":500,"hard":500}, {"name":"rtprio","soft":9,"hard":9},
   {"name":"memlock","soft":-1,"hard":-1}, {"name":"stack","soft":-1,"hard":-1}],
 "dependsOn":[{"service":"helper","condition":"COMPLETED","required":true}]}
""");
    assertThat(succeed(spec))
        .contains(
            "other=.",
            "id=1000 files=500 a\nb",
            "Read-only",
            "alias",
            "CapBnd:\t00000000a00405fb",
            "CapEff:\t0000000000000000",
            "rtprio of main is lowered to 0")
        .containsPattern("/scratch .*size=2048k")
        .containsPattern("/dev/shm .*size=1024k");
  }

  @Test
  void aHealthCheckRunsInTheJobsControlGroupAndNetwork() throws Exception {
    String place =
        "(grep -E 'pids|memory|^0.*libpod' /proc/self/cgroup | grep -o 'libpod.*' | busybox uniq;"
            + " busybox readlink /proc/self/ns/net)";
    ContainerSpec spec =
        job(
            "sleep 2; " + place + " >/v/up; sleep 999",
            check(place + " | busybox cmp - /v/up"),
            "cat /v/up",
            after("HEALTHY", true));
    assertThat(succeed(spec)).contains("libpod-");
  }

  @Test
  void aFailedDependencyEndsTheJobUnlessItIsOptional() throws Exception {
    ContainerOutcome failed = run(job("exit 3", "{}", "true", after("COMPLETED", true)));
    assertThat(failed.reason()).isEqualTo(EndReason.EXITED);
    assertThat(failed.exitCode()).hasValue(1);
    assertThat(failed.detail()).isEqualTo("the service helper ended with exit code 3");
    assertThat(succeed(job("sleep 999", check("false"), "true", after("HEALTHY", false))))
        .contains("optional service helper is unhealthy");
  }

  @Test
  void theMainServiceRestartsOnItsOwnFilesUpToItsLimit() throws Exception {
    ContainerSpec spec =
        job(
            "sleep 999",
            "{}",
            "echo >>/n; exit $((10 + $(wc -l </n)))",
            "{\"restart\":\"ON_FAILURE\",\"restartsMax\":2}");
    assertThat(run(spec).exitCode()).as(log(spec)).hasValue(13);
  }

  @Test
  void aSealedCommandIsNotQuoted() throws Exception {
    assertThat(run(job("true", "{}", "true", "{\"argv\":[\"hunter2\"]}")).detail())
        .contains("the service main cannot start")
        .doesNotContain("hunter2");
  }

  @Test
  void aJobCanBeStoppedInADependency() throws Exception {
    ContainerSpec spec =
        job(
            "echo waiting; sleep 999",
            "{\"restart\":\"ALWAYS\"}",
            "echo late",
            after("COMPLETED", true));
    FutureTask<ContainerOutcome> running = new FutureTask<>(() -> run(spec));
    Thread _ = untilWaiting(spec, running);
    assertThat(sandbox.runMs(spec.run())).isPositive();
    sandbox.end(spec.run());
    assertThat(running.get().reason()).isEqualTo(EndReason.ENDED);
    assertThat(log(spec)).isEqualTo("waiting\n");
  }

  @Test
  void aNewAgentDoesNotRepeatACompletedService() throws Exception {
    ContainerSpec spec =
        job(
            "echo waiting; until test -e /v/go; do sleep 1; done",
            "{}",
            "echo done",
            after("COMPLETED", true));
    Thread agent = untilWaiting(spec, new FutureTask<>(() -> run(spec)));
    agent.interrupt();
    agent.join();
    RunFolder files = RunFolder.of(home.runs(), spec.run());
    Files.createFile(files.volumes().resolve("v/go"));
    String helper = Files.readString(files.path().resolve("service-0")).strip();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(home.state().resolve("ended").resolve(helper)));
    sandbox = Sandboxes.byName("podman", home);
    assertThat(succeed(spec)).isEqualTo("waiting\ndone\n");
  }

  @Test
  void theImagesOwnHealthCheckCounts() throws Exception {
    image =
        TestImage.busybox(
            folder.resolve("images/checked"),
            """
            ,"Healthcheck":{"Test":["CMD","test","-e","/v/up"],"Interval":500000000,"Retries":99}
            """);
    assertThat(
            succeed(job("sleep 2; touch /v/up; sleep 999", "{}", "ls /v", after("HEALTHY", true))))
        .isEqualTo("up\n");
  }

  private Thread untilWaiting(ContainerSpec spec, FutureTask<ContainerOutcome> running) {
    Thread thread = Thread.ofPlatform().start(running);
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() -> running.isDone() || log(spec).contains("waiting"));
    return thread;
  }

  private static String after(String condition, boolean required) {
    return
"""
{"dependsOn":[{"service":"helper","condition":"%s","required":%s}]}
"""
        .formatted(condition, required);
  }

  private static String check(String script) {
    return
"""
{"health":{"test":["CMD-SHELL","%s"], "intervalMs":500, "timeoutMs":0,
 "startPeriodMs":0, "startIntervalMs":0, "retries":%d}}
"""
        .formatted(script, script.equals("false") ? 2 : 40);
  }

  /** The default options, with these fields replaced. */
  static ServiceOptions options(String json) {
    ObjectNode all = JsonMapper.shared().valueToTree(ServiceOptions.NONE);
    all.setAll((ObjectNode) JsonMapper.shared().readTree(json));
    return JsonMapper.shared().treeToValue(all, ServiceOptions.class);
  }

  private ContainerSpec job(String helper, String helperOptions, String main, String mainOptions) {
    List<ContainerSetup.Mount> mounts =
        List.of(new ContainerSetup.Mount(ContainerSetup.Source.VOLUME, "v", "/v", false));
    ContainerSetup.Service service =
        new ContainerSetup.Service(
            "helper",
            image.text(),
            List.of("sh", "-c", helper),
            false,
            new TreeMap<>(),
            "",
            mounts);
    ContainerSetup setup =
        new ContainerSetup(
            "main",
            mounts,
            List.of(service),
            List.of(),
            "",
            0,
            Map.of("helper", options(helperOptions), "main", options(mainOptions)));
    return ContainerSpec.of(
            SandboxContract.nextRun(), image, SandboxContract.small(), "sh", "-c", main)
        .withOptions(new RunOptions(sandbox.optIns(), Map.of(), setup, VolumeAccess.NONE));
  }

  private ContainerOutcome run(ContainerSpec spec) throws Exception {
    return sandbox.run(spec, Sandbox.InputSource.none());
  }

  private String succeed(ContainerSpec spec) throws Exception {
    ContainerOutcome outcome = run(spec);
    assertThat(outcome.succeeded())
        .as("%s %s", outcome.detail(), outcome.ran() ? log(spec) : "")
        .isTrue();
    assertThat(LeftProcesses.inCgroup("assay-" + home.journalId())).isEmpty();
    return log(spec);
  }

  private String log(ContainerSpec spec) throws IOException {
    try (InputStream in = sandbox.log(spec.run())) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
