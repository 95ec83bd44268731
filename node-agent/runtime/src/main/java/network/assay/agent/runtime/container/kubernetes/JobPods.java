package network.assay.agent.runtime.container.kubernetes;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSourceBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodDNSConfigBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.RunFolder;

/**
 * The Kubernetes objects of one agent. A pod holds nothing of the job's command or environment:
 * those go to its {@link PodSupervisor} in a file, so secrets never reach the cluster's database.
 */
record JobPods(KubernetesSettings settings, String journalId) {
  static final String GPU = "nvidia.com/gpu";
  static final String JOURNAL_LABEL = "network.assay.journal";
  static final String RUN_ANNOTATION = "network.assay.run";
  static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  /** A run's id may end in a hyphen, and a name may not. */
  String name(RunId run) {
    return "assay-" + journalId + "-" + run + "-pod";
  }

  /** Denies all traffic to and from the jobs of every agent in the namespace. */
  static NetworkPolicy networkPolicy() {
    return new NetworkPolicyBuilder()
        .withNewMetadata()
        .withName("assay-jobs")
        .endMetadata()
        .withNewSpec()
        .withNewPodSelector()
        .addNewMatchExpression()
        .withKey(JOURNAL_LABEL)
        .withOperator("Exists")
        .endMatchExpression()
        .endPodSelector()
        .withPolicyTypes("Ingress", "Egress")
        .endSpec()
        .build();
  }

  Pod pod(ContainerSpec spec, String image, RunFolder folder) {
    // Links in an image can redirect mounts, but not at a path that its author could not know.
    String control = "/.assay-" + UUID.randomUUID();
    List<Mount> mounts = mounts(spec, folder, control);
    PodSpecBuilder pod =
        isolated()
            .withContainers(container(spec, image, control, mounts))
            .withVolumes(mounts.stream().map(Mount::volume).toList())
            .withAffinity(affinity())
            // Ends the job even if the agent never comes back.
            .withActiveDeadlineSeconds(
                START_TIMEOUT.multipliedBy(2).plusMillis(spec.limits().timeMs()).toSeconds());
    if (!spec.devices().isEmpty()) {
      settings.runtimeClass().ifPresent(pod::withRuntimeClassName);
    }
    return new PodBuilder()
        .withNewMetadata()
        .withName(name(spec.run()))
        .addToLabels(JOURNAL_LABEL, journalId)
        .addToAnnotations(RUN_ANNOTATION, spec.run().text())
        .endMetadata()
        .withSpec(pod.build())
        .build();
  }

  /** What an admission webhook changed that would give the job more than it may have. */
  static Optional<String> weakened(Pod sent, Pod admitted) {
    PodSpec spec = admitted.getSpec();
    Container want = sent.getSpec().getContainers().getFirst();
    Container got = spec.getContainers().getFirst();
    Map<String, Boolean> changes =
        Map.of(
            "containers", spec.getContainers().size() != 1 || !spec.getInitContainers().isEmpty(),
            "namespaces", sharesNamespaces(spec),
            "image", !want.getImage().equals(got.getImage()),
            "command", !want.getCommand().equals(got.getCommand()),
            "mounts", !want.getVolumeMounts().equals(got.getVolumeMounts()),
            "security context", !want.getSecurityContext().equals(got.getSecurityContext()));
    return changes.keySet().stream()
        .filter(part -> changes.getOrDefault(part, false))
        .sorted()
        .reduce((one, other) -> one + ", " + other)
        .map(parts ->
            "The cluster changes a job's pod (%s). Exempt the namespace from that webhook."
                .formatted(parts));
  }

  private static boolean sharesNamespaces(PodSpec spec) {
    return Boolean.TRUE.equals(spec.getHostNetwork())
        || Boolean.TRUE.equals(spec.getHostPID())
        || Boolean.TRUE.equals(spec.getHostIPC())
        || Boolean.TRUE.equals(spec.getShareProcessNamespace());
  }

  private static PodSpecBuilder isolated() {
    return new PodSpecBuilder()
        .withRestartPolicy("Never")
        .withTerminationGracePeriodSeconds(1L)
        .withHostname("assay")
        .withAutomountServiceAccountToken(false)
        .withEnableServiceLinks(false)
        .withDnsPolicy("None")
        .withDnsConfig(new PodDNSConfigBuilder().withNameservers("127.0.0.1").build())
        .withTolerations(new TolerationBuilder().withKey(GPU).withOperator("Exists").build());
  }

  /** Unlike {@code nodeName}, this goes through the scheduler, which honours a cordon. */
  private Affinity affinity() {
    var name = new NodeSelectorRequirement("metadata.name", "In", List.of(settings.node()));
    return new AffinityBuilder()
        .withNewNodeAffinity()
        .withNewRequiredDuringSchedulingIgnoredDuringExecution()
        .withNodeSelectorTerms(new NodeSelectorTermBuilder().withMatchFields(name).build())
        .endRequiredDuringSchedulingIgnoredDuringExecution()
        .endNodeAffinity()
        .build();
  }

  private static Container container(
      ContainerSpec spec, String image, String control, List<Mount> mounts) {
    Map<String, Quantity> resources = new HashMap<>();
    resources.put("cpu", new Quantity(spec.limits().cpuMillis() + "m"));
    resources.put("memory", new Quantity(Long.toString(spec.limits().memoryBytes())));
    ContainerBuilder container = new ContainerBuilder();
    if (spec.devices().isEmpty()) {
      // CUDA images say "all", and NVIDIA's runtime would obey them.
      container.addNewEnv().withName("NVIDIA_VISIBLE_DEVICES").withValue("void").endEnv();
    } else {
      resources.put(GPU, new Quantity(Integer.toString(spec.devices().size())));
    }
    return container
        .withName("job")
        .withImage(image)
        .withImagePullPolicy("Never")
        .withCommand(PodSupervisor.command(control))
        .withTerminationMessagePath(control + "-message")
        .withResources(
            new ResourceRequirementsBuilder().withRequests(resources).withLimits(resources).build())
        .withSecurityContext(securityContext())
        .withVolumeMounts(mounts.stream().map(Mount::inside).toList())
        .build();
  }

  private static SecurityContext securityContext() {
    return new SecurityContextBuilder()
        .withRunAsNonRoot(true)
        .withRunAsUser((long) ContainerUser.OWNER)
        .withRunAsGroup((long) ContainerUser.OWNER)
        .withAllowPrivilegeEscalation(false)
        .withReadOnlyRootFilesystem(true)
        .withNewCapabilities()
        .withDrop("ALL")
        .endCapabilities()
        .withNewSeccompProfile()
        .withType("RuntimeDefault")
        .endSeccompProfile()
        .build();
  }

  private static List<Mount> mounts(ContainerSpec spec, RunFolder folder, String control) {
    List<Mount> mounts = new ArrayList<>();
    mounts.add(Mount.host("control", PodSupervisor.control(folder), "Directory", control, true));
    mounts.add(Mount.host("in", folder.inputs(), "Directory", "/assay/in", true));
    mounts.add(Mount.host("out", folder.out(), "Directory", "/assay/out", false));
    mounts.add(Mount.host("tmp", folder.tmp(), "Directory", "/tmp", false));
    mounts.add(Mount.host("passwd", folder.passwd(), "File", "/etc/passwd", true));
    mounts.add(Mount.memory("shm", spec.limits().memoryBytes(), "/dev/shm"));
    if (spec.network() instanceof NetworkRule.Egress) {
      mounts.add(Mount.host("hosts", folder.hosts(), "File", "/etc/hosts", true));
    }
    return mounts;
  }

  private record Mount(Volume volume, VolumeMount inside) {
    static Mount host(String name, Path source, String type, String path, boolean readOnly) {
      VolumeMountBuilder inside = new VolumeMountBuilder().withName(name).withMountPath(path);
      return new Mount(
          new VolumeBuilder().withName(name).withNewHostPath(source.toString(), type).build(),
          (readOnly ? inside.withReadOnly(true) : inside).build());
    }

    static Mount memory(String name, long bytes, String path) {
      var source =
          new EmptyDirVolumeSourceBuilder()
              .withMedium("Memory")
              .withSizeLimit(new Quantity(Long.toString(bytes)));
      return new Mount(
          new VolumeBuilder().withName(name).withEmptyDir(source.build()).build(),
          new VolumeMountBuilder().withName(name).withMountPath(path).build());
    }
  }
}
