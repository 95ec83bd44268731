package network.assay.contracts.protocol;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Files as one byte string: a container's input ({@code u16 n ‖ n × (u16 length ‖ path ‖ u32 length
 * ‖ content)}, ascending by path), and its result ({@code u32 length ‖ evidence}, then the files
 * that the evidence lists, one after the other). Large files are elsewhere ({@link StoredFile}): in
 * an input the length is then 2^32−1 and the reference follows; in a result {@code sealedRoot ‖
 * key} stand in the file's place, where {@link #isStored} says so.
 */
public final class FilePackage {
  public static final int FILES_MAX = 64;

  /** The limit on input files with {@link ContainerFeature#FILE_NAMES}. */
  public static final int FILES_MAX_EXTENDED = 1_000;

  /** Of a result that would be too long, files above this are stored. */
  public static final int SMALL_BYTES_MAX = 4 * 1024;

  private static final long STORED = 0xffff_ffffL;
  private static final int REFERENCE_BYTES = 2 * Bytes32.SIZE;

  private FilePackage() {}

  /** What a container is given. */
  public record Input(SortedMap<String, byte[]> files, SortedMap<String, StoredFile> stored) {
    public int count() {
      return files.size() + stored.size();
    }
  }

  /** A container's input without large files: the job's inputRoot is its content root. */
  public static byte[] input(SortedMap<String, byte[]> files) {
    return input(new Input(files, Collections.emptySortedMap()));
  }

  /** A container's input: the job's inputRoot is its content root. */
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

  /** Parses hostile bytes. */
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

  /** How long a result with all these files in it is, before it is sealed. */
  private static long wholeBytes(ContainerEvidence evidence) {
    long total = 4L + evidence.encode().length;
    for (ContainerEvidence.File file : evidence.files()) {
      total += Math.min(file.bytes(), StoredFile.BYTES_MAX);
    }
    return total;
  }

  /**
   * Whether this file lies in the store, its reference in the result. Follows from what everybody
   * sees, so that an oracle knows how long the result must be.
   *
   * @param sealedBytesMax the specification's resultBytesMax
   */
  public static boolean isStored(
      ContainerEvidence evidence, ContainerEvidence.File file, int sealedBytesMax) {
    return file.bytes() > SMALL_BYTES_MAX
        && wholeBytes(evidence) > sealedBytesMax - ResultSealing.OVERHEAD_BYTES;
  }

  /** How long a result with these files will be, before it is sealed. */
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
   * What a result holds; every file has the root that the evidence names, of stored ones their
   * references say so.
   */
  public record Result(
      ContainerEvidence evidence,
      SortedMap<String, byte[]> files,
      SortedMap<String, StoredFile> stored) {
    /** One without large files. */
    public Result(ContainerEvidence evidence, SortedMap<String, byte[]> files) {
      this(evidence, files, Collections.emptySortedMap());
    }

    public int count() {
      return files.size() + stored.size();
    }
  }

  /** A result: its content root is the WorkCommit's plaintextRoot. */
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

  /** Parses and checks hostile bytes. */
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
