package network.assay.agent.runtime.container.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.runtime.cgroup.CgroupCounters;
import network.assay.contracts.protocol.internal.RentalTerms;

/**
 * Lets a rental's programs save before its container is killed. They usually run under tmux or ssh,
 * so a signal to the first process would not reach them.
 */
public final class Termination {
  static final Duration GRACE = Duration.ofSeconds(RentalTerms.GRACE_S);

  private static final long SIGTERM = 1L << 14;
  private static final long SIGTSTP = 1L << 19;

  /**
   * Their end would hang up the terminals of the others. The lent sshd is named after its loader. A
   * waiting runc holds the services together, and Nebula lets programs save to another node.
   */
  private static final Pattern TERMINAL =
      Pattern.compile("(?i)loader|sshd.*|tmux.*|screen|runc:.*|nebula");

  private Termination() {}

  /** The fields of a process's status file. */
  private record Status(String text) {
    static Status of(ProcessHandle process) {
      try {
        return new Status(
            Files.readString(
                Path.of("/proc/" + process.pid() + "/status"), StandardCharsets.ISO_8859_1));
      } catch (IOException _) {
        return new Status(""); // It has ended.
      }
    }

    String field(String name) {
      Matcher line = Pattern.compile("(?md)^" + name + ":\t(.*)$").matcher(text);
      return line.find() ? line.group(1) : "0";
    }

    boolean has(String mask, long signal) {
      return (Long.parseUnsignedLong(field(mask), 16) & signal) != 0;
    }

    /**
     * A process without a handler saves nothing, and may be the parent or the pipe of one that
     * does.
     */
    boolean maySave() {
      return (has("SigCgt", SIGTERM) || has("SigBlk", SIGTERM))
          && !TERMINAL.matcher(field("Name")).matches();
    }

    /** An interactive shell handles SIGTERM and stays. It is the one that ignores SIGTSTP. */
    boolean isSaving() {
      boolean isPrompt = field("Name").endsWith("sh") && has("SigIgn", SIGTSTP);
      return !text.isEmpty() && !field("State").startsWith("Z") && !isPrompt;
    }
  }

  /**
   * Signals the processes of a container and its services. The end of the rental's own command
   * kills all others, so its session comes last.
   */
  public static void request(long firstPid) throws InterruptedException {
    Predicate<Status> ofCommand = status -> status.field("NSsid").startsWith(firstPid + "\t");
    request(firstPid, ofCommand.negate());
    request(firstPid, ofCommand);
  }

  private static void request(long firstPid, Predicate<Status> which) throws InterruptedException {
    long endNs = System.nanoTime() + GRACE.toNanos();
    List<ProcessHandle> saving =
        processes(firstPid).stream()
            .filter(process -> which.and(Status::maySave).test(Status.of(process)))
            .toList();
    saving.forEach(ProcessHandle::destroy);
    while (System.nanoTime() - endNs < 0
        && saving.stream()
            .anyMatch(process -> process.isAlive() && Status.of(process).isSaving())) {
      Thread.sleep(50);
    }
  }

  /** Under cgroup v1, some of a process's groups are not the container's own. */
  private static List<ProcessHandle> processes(long firstPid) {
    try {
      Optional<Path> group =
          CgroupCounters.groups(firstPid).stream()
              .filter(each -> each.getFileName().toString().startsWith("libpod-"))
              .findFirst();
      return group.isEmpty()
          ? List.of()
          : Files.readAllLines(group.get().resolve("cgroup.procs")).stream()
              .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
              .toList();
    } catch (IOException _) {
      return List.of(); // The container has ended.
    }
  }
}
