package network.assay.contracts.protocol;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Encodes a container's input files or result files as one byte string.
 *
 * <p>An input is {@code u16 n ‖ n × (u16 length ‖ path ‖ u32 length ‖ content)}, sorted by path. A
 * result is {@code u32 length ‖ evidence}, followed by the files that the evidence lists.
 *
 * <p>Large files are stored separately ({@link StoredFile}). In an input, such a file has the
 * length 2^32−1, followed by its reference. In a result, {@code sealedRoot ‖ key} replaces the
 * content of each file for which {@link #isStored} is true.
 */
public final class FilePackage {
  public static final int FILES_MAX = 64;

  /** The most input files that a job may have if it lists {@link ContainerFeature#FILE_NAMES}. */
  public static final int FILES_MAX_EXTENDED = 1_000;

  /** If a result would exceed its size limit, files larger than this are stored separately. */
  public static final int SMALL_BYTES_MAX = 4 * 1024;

  private static final long STORED = 0xffff_ffffL;
  private static final int REFERENCE_BYTES = 2 * Bytes32.SIZE;

  private FilePackage() {}

  /** A container's input files: inline contents, and references to separately stored files. */
  public record Input(SortedMap<String, byte[]> files, SortedMap<String, StoredFile> stored) {
    public int count() {
      return files.size() + stored.size();
    }
  }

  public static byte[] input(SortedMap<String, byte[]> files) {
    return input(new Input(files, Collections.emptySortedMap()));
  }

  /** Encodes an input. The content root of the returned bytes is the job's inputRoot. */
  public static byte[] input(Input input) {
    TreeSet<String> paths = new TreeSet<>(input.files().keySet());
    paths.addAll(input.stored().keySet());
    int count = input.count();
    if (count > FILES_MAX_EXTENDED || paths.size() != count) {
      throw new ProtocolException(
          "TOO_MANY", "at most " + FILES_MAX_EXTENDED + " files, each once", count);
    }
    Bytes out = Bytes.start().u16(count);
    for (String path : paths) {
      FileNames.require(path);
      byte[] name = path.getBytes(StandardCharsets.UTF_8);
      out.u16(name.length).raw(name);
      StoredFile stored = input.stored().get(path);
      if (stored != null) {
        stored.write(out.u32(STORED));
      } else {
        byte[] content = input.files().getOrDefault(path, new byte[0]);
        out.u32(content.length).raw(content);
      }
    }
    return out.toArray();
  }

  /** Whether a job with this input must list {@link ContainerFeature#FILE_NAMES}. */
  public static boolean needsFileNames(Input input) {
    return input.count() > FILES_MAX
        || !paths(ContainerSecrets.without(input)).allMatch(FileNames::isPlain);
  }

  private static Stream<String> paths(Input input) {
    return Stream.concat(input.files().keySet().stream(), input.stored().keySet().stream());
  }

  /** Parses untrusted bytes, and refuses an input that needs a feature that the job lacks. */
  public static Input readInput(byte[] bytes, ContainerJob job) {
    Input input = readInput(bytes);
    boolean secrets = job.has(ContainerFeature.SECRETS);
    if (secrets && !job.isSealed()) {
      throw new ProtocolException("INVALID_SPEC", "a sealed input for secrets", "a public one");
    }
    if (!job.has(ContainerFeature.FILE_NAMES)) {
      if (input.count() > FILES_MAX) {
        throw new ProtocolException("TOO_MANY", "at most " + FILES_MAX + " files", input.count());
      }
      paths(secrets ? ContainerSecrets.without(input) : input).forEach(FileNames::requirePlain);
    }
    return input;
  }

  /** Parses and validates an untrusted input package. */
  public static Input readInput(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int count = in.u16();
    if (count > FILES_MAX_EXTENDED) {
      throw new ProtocolException("TOO_MANY", "at most " + FILES_MAX_EXTENDED + " files", count);
    }
    TreeMap<String, byte[]> files = new TreeMap<>();
    TreeMap<String, StoredFile> stored = new TreeMap<>();
    String last = "";
    for (int i = 0; i < count; i++) {
      int length = in.u16();
      if (length > FileNames.PATH_BYTES_MAX) {
        throw new ProtocolException(
            "TOO_LONG", FileNames.PATH_BYTES_MAX + " bytes of path", length);
      }
      String path = FileNames.decode(in.raw(length));
      FileNames.require(path);
      if (last.compareTo(path) >= 0) {
        throw new ProtocolException("NOT_ASCENDING", "paths above " + last, path);
      }
      last = path;
      long size = in.u32();
      if (size == STORED) {
        stored.put(path, StoredFile.read(in));
      } else if (size > in.remaining()) {
        throw new ProtocolException("TOO_LONG", "at most " + in.remaining() + " bytes", size);
      } else {
        files.put(path, in.raw((int) size));
      }
    }
    in.end();
    return new Input(files, stored);
  }

  /** Returns the result's size before encryption if every file were inline. */
  private static long wholeBytes(ContainerEvidence evidence) {
    long total = 4L + evidence.encode().length;
    for (ContainerEvidence.File file : evidence.files()) {
      total += Math.min(file.bytes(), StoredFile.BYTES_MAX);
    }
    return total;
  }

  /**
   * Whether the file is stored separately, with only a reference in the result. The decision uses
   * only public data, so an oracle can compute the result's expected size.
   *
   * @param sealedBytesMax the specification's resultBytesMax
   */
  public static boolean isStored(
      ContainerEvidence evidence, ContainerEvidence.File file, int sealedBytesMax) {
    return file.bytes() > SMALL_BYTES_MAX
        && wholeBytes(evidence) > sealedBytesMax - ResultSealing.OVERHEAD_BYTES;
  }

  /** Returns the size of the encoded result before encryption. */
  public static long resultBytes(ContainerEvidence evidence, int sealedBytesMax) {
    long total = wholeBytes(evidence);
    for (ContainerEvidence.File file : evidence.files()) {
      if (isStored(evidence, file, sealedBytesMax)) {
        total -= Math.min(file.bytes(), StoredFile.BYTES_MAX) - REFERENCE_BYTES;
      }
    }
    return total;
  }

  /**
   * A container's result. Each inline file and each reference to a stored file has the content root
   * that the evidence lists for it.
   */
  public record Result(
      ContainerEvidence evidence,
      SortedMap<String, byte[]> files,
      SortedMap<String, StoredFile> stored) {
    public Result(ContainerEvidence evidence, SortedMap<String, byte[]> files) {
      this(evidence, files, Collections.emptySortedMap());
    }

    public int count() {
      return files.size() + stored.size();
    }
  }

  /** Encodes a result. Its content root is the WorkCommit's plaintextRoot. */
  public static byte[] result(Result result, int sealedBytesMax) {
    ContainerEvidence evidence = result.evidence();
    byte[] head = evidence.encode();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(Bytes.start().u32(head.length).raw(head).toArray());
    for (ContainerEvidence.File file : evidence.files()) {
      StoredFile stored = result.stored().get(file.path());
      if (isStored(evidence, file, sealedBytesMax)) {
        if (stored == null || !stored.root().equals(file.root())) {
          throw new ProtocolException("WRONG_FILE", "a reference to " + file.path(), stored);
        }
        out.writeBytes(Bytes.start().raw(stored.sealedRoot()).raw(stored.key()).toArray());
        continue;
      }
      byte[] content = result.files().get(file.path());
      if (content == null || content.length != file.bytes()) {
        throw new ProtocolException("WRONG_FILE", file.bytes() + " bytes", file.path());
      }
      out.writeBytes(content);
    }
    return out.toByteArray();
  }

  /** Parses an untrusted result, and checks each inline file against the evidence. */
  public static Result readResult(byte[] bytes, int sealedBytesMax) {
    ByteReader in = new ByteReader(bytes);
    ContainerEvidence evidence =
        ContainerEvidence.parse(in.raw(in.length32(ContainerEvidence.BYTES_MAX)));
    TreeMap<String, byte[]> files = new TreeMap<>();
    TreeMap<String, StoredFile> stored = new TreeMap<>();
    for (ContainerEvidence.File file : evidence.files()) {
      if (isStored(evidence, file, sealedBytesMax)) {
        stored.put(
            file.path(), new StoredFile(file.bytes(), file.root(), in.bytes32(), in.bytes32()));
        continue;
      }
      if (file.bytes() < 0 || file.bytes() > in.remaining()) {
        throw new ProtocolException("TRUNCATED", file.bytes() + " bytes", in.remaining());
      }
      byte[] content = in.raw((int) file.bytes());
      Bytes32 root = ContentRoot.of(content);
      if (!root.equals(file.root())) {
        throw new ProtocolException("WRONG_FILE", file.path() + " with root " + file.root(), root);
      }
      files.put(file.path(), content);
    }
    in.end();
    return new Result(evidence, files, stored);
  }
}
