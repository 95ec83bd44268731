package network.assay.contracts.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * A provider's record of a container's run (docs/PROTOCOL.md §5).
 *
 * <p>The record is section 13 of the evidence bundle that oracles receive, and it also starts the
 * consumer's encrypted result. The device signs its hash as the WorkCommit's workRoot, but nobody
 * can verify the record by re-running the container.
 *
 * @param image the 32 bytes of the image digest
 * @param counters resource usage reported by the kernel; an unknown value is empty, never 0
 * @param logRoot content root of the retained stdout and stderr
 * @param files the result files, sorted by path
 * @param devices the driver's identifiers of the container's GPUs, sorted
 * @param blind present only for replicated jobs, whose evidence is revealed after its hash
 */
public record ContainerEvidence(
    Bytes32 image,
    int exitCode,
    long wallMs,
    Counters counters,
    long logBytes,
    boolean logCut,
    Bytes32 logRoot,
    List<File> files,
    List<String> devices,
    Optional<Blind> blind) {
  public static final int BYTES_MAX = 64 * 1024;
  public static final int FILES_MAX = 500;

  /**
   * The exit code of a metered job's container that was stopped because its time ran out. The files
   * that it had written by then are its result.
   */
  public static final int ENDED = 128 + 9;

  private static final int VERSION = 2;

  /** The format version of evidence that ends with a {@link Blind}. */
  private static final int BLIND_VERSION = 3;

  private static final long UNKNOWN = -1;
  private static final Pattern DEVICE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:/=-]{0,95}");

  /** CPU time, peak memory use and bytes of block device I/O. */
  public record Counters(OptionalLong cpuNs, OptionalLong memoryPeakBytes, OptionalLong ioBytes) {}

  /**
   * Blinds the hash of a replica's result, so that other replicas cannot learn or reuse the result.
   *
   * @param jobId the job that produced the result, which exposes evidence copied from another job
   * @param salt 32 random bytes, which prevent testing a guessed result against the hash
   */
  public record Blind(long jobId, Bytes32 salt) {}

  public ContainerEvidence(
      Bytes32 image,
      int exitCode,
      long wallMs,
      Counters counters,
      long logBytes,
      boolean logCut,
      Bytes32 logRoot,
      List<File> files,
      List<String> devices) {
    this(
        image,
        exitCode,
        wallMs,
        counters,
        logBytes,
        logCut,
        logRoot,
        files,
        devices,
        Optional.empty());
  }

  /**
   * One file of the result.
   *
   * @param root the Merkle root of the file's content
   */
  public record File(String path, long bytes, Bytes32 root) {
    public File {
      FileNames.require(path);
    }
  }

  public ContainerEvidence {
    files = List.copyOf(files);
    if (files.size() > FILES_MAX) {
      throw new ProtocolException("TOO_MANY", "at most " + FILES_MAX + " files", files.size());
    }
    for (int i = 1; i < files.size(); i++) {
      if (files.get(i - 1).path().compareTo(files.get(i).path()) >= 0) {
        throw new ProtocolException(
            "NOT_ASCENDING", "paths above " + files.get(i - 1).path(), files.get(i).path());
      }
    }
    devices = List.copyOf(devices);
    requireDevices(devices);
  }

  private static void requireDevices(List<String> devices) {
    if (devices.size() > ContainerJob.GPUS_MAX) {
      throw new ProtocolException(
          "TOO_MANY", "at most " + ContainerJob.GPUS_MAX + " devices", devices.size());
    }
    String last = "";
    for (String device : devices) {
      if (!DEVICE.matcher(device).matches() || device.compareTo(last) <= 0) {
        throw new ProtocolException(
            "MALFORMED_DEVICE",
            "a name like " + DEVICE.pattern() + " above \"" + last + "\"",
            device);
      }
      last = device;
    }
  }

  public byte[] encode() {
    Bytes out =
        Bytes.start()
            .u8(blind.isPresent() ? BLIND_VERSION : VERSION)
            .raw(image)
            .u32(exitCode)
            .u64(wallMs)
            .u64(counters.cpuNs().orElse(UNKNOWN))
            .u64(counters.memoryPeakBytes().orElse(UNKNOWN))
            .u64(counters.ioBytes().orElse(UNKNOWN))
            .u64(logBytes)
            .u8(logCut ? 1 : 0)
            .raw(logRoot)
            .u16(files.size());
    for (File file : files) {
      byte[] path = file.path().getBytes(java.nio.charset.StandardCharsets.UTF_8);
      out.u16(path.length).raw(path).u64(file.bytes()).raw(file.root());
    }
    out.u8(devices.size());
    for (String device : devices) {
      byte[] name = device.getBytes(java.nio.charset.StandardCharsets.US_ASCII);
      out.u8(name.length).raw(name);
    }
    blind.ifPresent(own -> out.u64(own.jobId()).raw(own.salt()));
    return out.toArray();
  }

  /** Whether the container was stopped because its time ran out. */
  public boolean wasEnded() {
    return exitCode == ENDED;
  }

  /**
   * Returns the exit code that this evidence must have for the job to be paid. That is 0, unless
   * the job also pays for failures, or is metered and was stopped because its time ran out.
   */
  public int payableExitCode(ContainerJob job, boolean metered) {
    return job.paysForFailure() || (metered && wasEnded()) ? exitCode : 0;
  }

  /** Returns the hash that the WorkCommit must contain as its workRoot. */
  public Bytes32 workRoot() {
    return Merkle.leaf(encode());
  }

  /** Parses and validates untrusted bytes. */
  public static ContainerEvidence parse(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new ProtocolException("TOO_LONG", BYTES_MAX + " bytes", bytes.length);
    }
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION && version != BLIND_VERSION) {
      throw new ProtocolException("UNKNOWN_VERSION", VERSION + " or " + BLIND_VERSION, version);
    }
    ContainerEvidence out =
        new ContainerEvidence(
            in.bytes32(),
            (int) bounded(in.u32(), Integer.MAX_VALUE, "exitCode"),
            in.u64(),
            new Counters(known(in.u64()), known(in.u64()), known(in.u64())),
            in.u64(),
            bounded(in.u8(), 1, "logCut") == 1,
            in.bytes32(),
            files(in),
            devices(in),
            version == BLIND_VERSION
                ? Optional.of(new Blind(in.u64(), in.bytes32()))
                : Optional.empty());
    in.end();
    return out;
  }

  private static OptionalLong known(long value) {
    return value == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(value);
  }

  private static long bounded(long value, long max, String name) {
    if (value > max) {
      throw new ProtocolException("OUT_OF_RANGE", name + " at most " + max, value);
    }
    return value;
  }

  private static List<File> files(ByteReader in) {
    int count = in.u16();
    List<File> out = new ArrayList<>();
    for (int i = 0; i < count && i <= FILES_MAX; i++) {
      int length = (int) bounded(in.u16(), FileNames.PATH_BYTES_MAX, "path");
      String path = FileNames.decode(in.raw(length));
      out.add(new File(path, in.u64(), in.bytes32()));
    }
    return out;
  }

  private static List<String> devices(ByteReader in) {
    int count = in.u8();
    List<String> out = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] name = in.raw(in.u8());
      out.add(new String(name, java.nio.charset.StandardCharsets.ISO_8859_1));
    }
    return out;
  }

  /**
   * Returns the reason why the files do not match the job's declared outputs, or empty if they
   * match. Outputs may be missing if the container {@linkplain #wasEnded() was stopped}.
   */
  public Optional<String> undeclared(ContainerJob job) {
    for (File file : files) {
      if (job.outputs().stream().noneMatch(output -> output.holds(file.path()))) {
        return Optional.of(file.path() + " was not declared");
      }
      if (!job.has(ContainerFeature.FILE_NAMES) && !FileNames.isPlain(file.path())) {
        return Optional.of(file.path() + " needs the feature file-names");
      }
    }
    for (ContainerJob.Output output : job.outputs()) {
      List<File> held = files.stream().filter(file -> output.holds(file.path())).toList();
      long bytes = 0;
      for (File file : held) {
        if (file.bytes() < 0 || file.bytes() > output.bytesMax() - bytes) {
          return Optional.of(output.path() + " holds more bytes than declared");
        }
        bytes += file.bytes();
      }
      boolean failed = exitCode != 0 && job.paysForFailure();
      boolean required = !wasEnded() && !failed && !job.has(ContainerFeature.OPTIONAL_OUTPUTS);
      if ((held.isEmpty() && required) || held.size() > output.filesMax()) {
        return Optional.of(
            output.path() + " holds " + held.size() + " files of 1 to " + output.filesMax());
      }
    }
    return Optional.empty();
  }
}
