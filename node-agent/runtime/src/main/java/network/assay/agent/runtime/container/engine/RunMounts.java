package network.assay.agent.runtime.container.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.network.OpenNetwork;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.proxy.EgressPlan;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.admission.ContainerRules;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ContainerSetup.Mount;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.internal.ServiceOptions;
import network.assay.contracts.support.AtomicWriter;

/** The volumes and the files in {@code /etc} of a run with a writable root or an open network. */
public final class RunMounts {
  private static final String HOSTNAME = "assay";

  /** Lists the files that have kept local edits out of a volume. */
  private static final String NOT_COPIED = ".not-copied";

  /** Owns the local files of a Compose project on most Linux desktops, so images expect it. */
  private static final int DESKTOP_USER = 1000;

  /** The files in the run's {@code etc} folder, by their path in a container. */
  private static final List<String> FILES =
      List.of("/etc/hosts", "/etc/resolv.conf", "/etc/hostname", "/run/.containerenv");

  private RunMounts() {}

  public static boolean hasOwnFiles(ContainerSpec spec) {
    return spec.options().has(ContainerFeature.WRITABLE_ROOT)
        || spec.options().has(ContainerFeature.OPEN_NETWORK);
  }

  /**
   * Creates them on the run's disk, after a rental's volume has been restored.
   *
   * @return why that is impossible; empty if it worked
   */
  public static Optional<String> lay(ContainerSpec spec, RunFolder folder, OptIns optIns)
      throws IOException {
    if (!hasOwnFiles(spec)) {
      return Optional.empty();
    }
    if (spec.cluster().isPresent() && spec.options().setup().node().isEmpty()) {
      return Optional.of("its setup has no keys for its cluster");
    }
    Files.createDirectories(folder.etc());
    boolean online = spec.options().has(ContainerFeature.OPEN_NETWORK);
    write(folder, "hosts", hosts(spec));
    write(
        folder,
        "resolv.conf",
        optIns.network().filter(_ -> online).map(OpenNetwork::resolvConf).orElse(""));
    write(folder, "hostname", hostname(spec) + "\n");
    write(folder, ".containerenv", "");
    Set<String> filled = new HashSet<>();
    for (Mount mount : spec.options().setup().allMounts().toList()) {
      Path source = source(folder, mount);
      boolean isNew =
          mount.source() != ContainerSetup.Source.INPUT
              && !Files.exists(source, LinkOption.NOFOLLOW_LINKS);
      if (isNew) {
        Disk.share(source, ContainerUser.OWNER);
      }
      // A restored snapshot could hold a link to any of the host's files.
      if (Files.isSymbolicLink(source) || !Files.exists(source)) {
        return Optional.of("the mount " + mount.name() + " is missing or a symbolic link");
      }
      // A local folder without files is a plain volume. Its record lets later files arrive.
      boolean isEmptyFolder =
          mount.source() == ContainerSetup.Source.VOLUME
              && mount.name().startsWith(RentalTerms.FOLDER_PREFIX);
      if ((mount.source() == ContainerSetup.Source.FOLDER || isEmptyFolder)
          && filled.add(mount.name())
          && !fill(spec, folder, mount, isNew)) {
        return Optional.of(
            "the local files for %s do not fit the disk; raise --disk or --files"
                .formatted(mount.target()));
      }
    }
    return Optional.empty();
  }

  /** The numeric {@code user} of a service that has the mount, or else the usual one. */
  private static int userOf(Mount mount, ContainerSetup setup) {
    Stream<String> others =
        setup.services().stream()
            .filter(each -> each.mounts().contains(mount))
            .map(ContainerSetup.Service::name);
    return Stream.concat(
            Stream.of(setup.name()).filter(_ -> setup.mounts().contains(mount)), others)
        .map(name ->
            setup.options().getOrDefault(name, ServiceOptions.NONE).user().split(":", -1)[0])
        .filter(user -> user.matches("[1-9][0-9]{0,4}"))
        .map(Integer::parseInt)
        .findFirst()
        .orElse(DESKTOP_USER);
  }

  /** Copies a local folder's files or edits, and returns whether the disk had room. */
  private static boolean fill(ContainerSpec spec, RunFolder folder, Mount mount, boolean isNew) {
    int owner = ContainerUser.OWNER + userOf(mount, spec.options().setup());
    var saved = new SavedFolder(source(folder, mount), owner, spec.limits().diskBytes());
    var local = new LocalFolder(folder.inputs().resolve(mount.name()), saved);
    UpdateJournal journal = UpdateJournal.of(local, spec.env());
    try {
      if (isNew) {
        local.seed();
      } else {
        journal.undoFailedUpdates();
        String overwritten = spec.env().getOrDefault(ContainerRules.OVERWRITE, "");
        boolean overwrites =
            List.of(overwritten.split(",", -1)).contains(mount.name())
                && journal.allowOverwriting();
        List<String> obstacles = new ArrayList<>();
        LocalFolder.Outcome outcome =
            local.update(overwrites, path -> obstacles.add(mount.target() + "/" + path));
        if (outcome != LocalFolder.Outcome.COPIED) {
          report(folder, mount, outcome, obstacles);
        }
      }
      journal.recordChanges();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** The note is public, so only a file on the machine names the obstacles. */
  private static void report(
      RunFolder folder, Mount mount, LocalFolder.Outcome outcome, List<String> obstacles)
      throws IOException {
    Path list = folder.inputs().resolve(NOT_COPIED);
    Files.write(list, obstacles, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    Files.setPosixFilePermissions(list, PosixFilePermissions.fromString("rw-r--r--"));
    String why =
        outcome == LocalFolder.Outcome.BLOCKED
            ? "a link or folder there is in the way."
            : "%s With --overwrite %s yours replace the machine's."
                .formatted(
                    outcome == LocalFolder.Outcome.CONFLICT
                        ? "files changed on both sides."
                        : "files differ, and the last upload is unknown.",
                    mount.target());
    String note =
        "Your files were not copied to %s: %s See /assay/in/%s on the machine."
            .formatted(mount.target(), why, NOT_COPIED);
    String earlier = StateFiles.read(folder.restored()).orElse("");
    AtomicWriter.STATE.write(folder.restored(), (earlier + " " + note).strip());
  }

  public static String hostname(ContainerSpec spec) {
    return spec.cluster().map(terms -> ClusterTerms.name(terms.rank())).orElse(HOSTNAME);
  }

  /** All services share one network namespace, so every name means the loopback address. */
  private static String hosts(ContainerSpec spec) {
    ContainerSetup setup = spec.options().setup();
    String names =
        Stream.of(
                Stream.of("localhost", HOSTNAME, setup.name()),
                setup.services().stream().map(ContainerSetup.Service::name),
                setup.options().values().stream().flatMap(options -> options.hosts().stream()))
            .flatMap(each -> each)
            .distinct()
            .collect(Collectors.joining(" "));
    String egress =
        spec.network() instanceof NetworkRule.Egress rule ? EgressPlan.of(rule).hosts() : "";
    return "127.0.0.1 "
        + names
        + "\n"
        + egress
        + spec.cluster().map(ClusterTerms::hosts).orElse("");
  }

  private static void write(RunFolder folder, String name, String text) throws IOException {
    Disk.own(Files.writeString(folder.etc().resolve(name), text), ContainerUser.OWNER, "rw-r--r--");
  }

  private static Path source(RunFolder folder, Mount mount) {
    Path parent =
        switch (mount.source()) {
          case VOLUME, FOLDER -> folder.volumes();
          case INPUT -> folder.inputs();
          // A service can replace a folder below /assay/out with a link, but not this one.
          case OUTPUT -> folder.disk().resolve("results");
        };
    return parent.resolve(mount.name());
  }

  /** Moves the folders that are part of the result below {@code out}, once the job has ended. */
  public static void gatherResults(ContainerSpec spec, RunFolder folder) throws IOException {
    for (Mount mount : spec.options().setup().allMounts().toList()) {
      Path source = source(folder, mount);
      Path target = folder.out().resolve(mount.name());
      if (mount.source() == ContainerSetup.Source.OUTPUT
          && Files.exists(source)
          && !Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        Files.move(source, target);
      }
    }
  }

  /** The options that mount them in one container. */
  public static List<String> options(RunFolder folder, List<Mount> mounts) {
    List<String> words = new ArrayList<>();
    for (String file : FILES) {
      if (mounts.stream().noneMatch(mount -> mount.target().equals(file))) {
        Path source = folder.etc().resolve(Path.of(file).getFileName());
        words.add("--volume=" + source + ":" + file);
      }
    }
    for (Mount mount : mounts) {
      boolean readOnly = mount.readOnly() || mount.source() == ContainerSetup.Source.INPUT;
      words.add(
          "--volume=%s:%s%s"
              .formatted(source(folder, mount), mount.target(), readOnly ? ":ro" : ""));
    }
    return words;
  }
}
