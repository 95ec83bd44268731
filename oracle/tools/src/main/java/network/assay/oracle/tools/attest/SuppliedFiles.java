package network.assay.oracle.tools.attest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.oracle.collateral.CollateralException;
import network.assay.oracle.collateral.CollateralFiles;
import network.assay.oracle.collateral.CollateralItem;
import network.assay.oracle.collateral.Inspector;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Collateral.Item;
import network.assay.oracle.verify.attest.Collateral.Kind;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.nvidia.Rim;
import network.assay.oracle.verify.attest.wire.SavedFile;
import network.assay.oracle.verify.attest.x509.Cert;

/**
 * The files that the user supplied, classified by content. Recognised files become collateral. The
 * rest, such as device certificates and event logs, are attached to the evidence.
 *
 * @param others files that are not collateral of a known kind, and certificate files
 * @param files the hashes of the collateral in each file that has some, by file name
 * @param loose the files that could not be read directly as collateral, and may hold evidence
 */
record SuppliedFiles(
    List<CollateralItem> items,
    List<byte[]> others,
    Map<String, Set<String>> files,
    List<Loose> loose) {
  /**
   * A file that may hold evidence.
   *
   * @param content empty if the file is too large
   * @param collateral whether collateral was found inside
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  record Loose(String name, byte[] content, boolean collateral) {}

  private static final int FILES_MAX = 4096;
  private static final int DEPTH_MAX = 6;
  private static final int CERTIFICATES_MAX = 32;
  private static final long BYTES_MAX = 512L << 20;

  static SuppliedFiles none() {
    return new SuppliedFiles(List.of(), List.of(), Map.of(), List.of());
  }

  /**
   * Reads and classifies files and folders.
   *
   * @param now the time to use for items without a timestamp of their own
   * @throws AttestException UNREADABLE, TOO_MANY_FILES or TOO_LONG
   */
  static SuppliedFiles read(List<Path> paths, Instant now) {
    Set<Path> files = new LinkedHashSet<>();
    for (Path path : paths) {
      if (Files.isDirectory(path)) {
        try (Stream<Path> walk = Files.walk(path, DEPTH_MAX)) {
          walk.filter(Files::isRegularFile).sorted().limit(FILES_MAX + 1L).forEach(files::add);
        } catch (IOException e) {
          throw new AttestException("UNREADABLE", e.toString(), "a folder at " + path);
        }
      } else {
        files.add(path);
      }
    }
    if (files.size() > FILES_MAX) {
      throw new AttestException("TOO_MANY_FILES", files.size() + "", "at most " + FILES_MAX);
    }
    List<CollateralItem> items = new ArrayList<>();
    List<byte[]> others = new ArrayList<>();
    List<Loose> loose = new ArrayList<>();
    Map<String, Set<String>> hashes = new LinkedHashMap<>();
    long total = 0;
    for (Path file : files) {
      int known = items.size();
      total += sort(file, now, items, others, loose);
      for (CollateralItem item : items.subList(known, items.size())) {
        hashes.computeIfAbsent(file.toString(), _ -> new LinkedHashSet<>()).add(item.sha256());
      }
      if (total > BYTES_MAX) {
        throw new AttestException("TOO_LONG", "more", BYTES_MAX + " bytes of collateral");
      }
    }
    return new SuppliedFiles(List.copyOf(items), List.copyOf(others), hashes, List.copyOf(loose));
  }

  private static long sort(
      Path file, Instant now, List<CollateralItem> items, List<byte[]> others, List<Loose> loose) {
    byte[] content = content(file);
    // Check for YAML first, because a YAML file may contain PEM.
    List<CollateralItem> plain = Yaml.looksLike(content) ? List.of() : collateral(file, now);
    items.addAll(plain);
    plain.forEach(item -> addIfCertificates(item.raw(), others));
    if (plain.isEmpty()) {
      int known = items.size();
      add(content, String.valueOf(file.getFileName()), now, items, others);
      loose.add(new Loose(file.toString(), content, items.size() > known));
    }
    return Math.max(content.length, plain.stream().mapToLong(item -> item.raw().length).sum());
  }

  private static List<CollateralItem> collateral(Path file, Instant now) {
    try {
      return CollateralFiles.read(file, now).items();
    } catch (CollateralException e) {
      return List.of();
    }
  }

  private static byte[] content(Path file) {
    try {
      return Files.size(file) > Evidence.RAW_BYTES_MAX
          ? new byte[0]
          : SavedFile.content(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new AttestException("UNREADABLE", e.toString(), "a file at " + file);
    }
  }

  /** Returns a copy with the values found next to the evidence, as collateral or attachments. */
  SuppliedFiles with(List<byte[]> beside, Instant now) {
    if (beside.isEmpty()) {
      return this;
    }
    List<CollateralItem> more = new ArrayList<>(items);
    List<byte[]> rest = new ArrayList<>();
    for (byte[] bytes : beside) {
      try {
        more.add(Inspector.inspect(bytes, "beside the evidence", now));
        addIfCertificates(bytes, rest);
      } catch (CollateralException e) {
        add(bytes, "beside the evidence", now, more, rest);
      }
    }
    rest.addAll(others);
    return new SuppliedFiles(List.copyOf(more), List.copyOf(rest), files, loose);
  }

  private static void add(
      byte[] bytes, String name, Instant now, List<CollateralItem> items, List<byte[]> others) {
    byte[] raw = json(bytes);
    List<byte[]> inner = new ArrayList<>(QuoteCollateral.parts(raw));
    inner.addAll(Unwrap.once(raw));
    inner.addAll(SavedFile.parts(raw));
    boolean found = false;
    Set<String> seen = new LinkedHashSet<>();
    for (byte[] part : inner) {
      if (part.length > 0 && seen.add(Hashes.sha256Hex(part))) {
        found |= inspected(part, name, now, items, others);
      }
    }
    if (!found && raw.length > 0) {
      others.add(raw);
    }
  }

  /** Converts YAML to JSON, and returns any other input unchanged. */
  static byte[] json(byte[] yaml) {
    try {
      return Yaml.looksLike(yaml) ? Yaml.toJson(yaml) : yaml;
    } catch (AttestException e) {
      // The text looks like YAML at its start, but does not parse.
      return yaml;
    }
  }

  /** Adds the bytes to {@code items} and returns true if they are raw or encoded collateral. */
  private static boolean inspected(
      byte[] bytes, String name, Instant now, List<CollateralItem> items, List<byte[]> others) {
    for (byte[] form : forms(bytes)) {
      try {
        items.add(Inspector.inspect(form, name, now));
        addIfCertificates(form, others);
        return true;
      } catch (CollateralException e) {
        // Not collateral in this encoding. The caller may still keep the file as an attachment.
      }
    }
    return false;
  }

  private static List<byte[]> forms(byte[] bytes) {
    return Stream.concat(Stream.of(bytes), SavedFile.decode(bytes).stream()).toList();
  }

  /** Keeps certificates as attachments, where verifiers look for a device's chain. */
  private static void addIfCertificates(byte[] raw, List<byte[]> others) {
    try {
      if (!Cert.parseAll(raw, CERTIFICATES_MAX).isEmpty()) {
        others.add(raw);
      }
    } catch (AttestException e) {
      // The bytes are collateral, but not certificates.
    }
  }

  /**
   * Returns the collateral in lookup order: items valid at the given time first, then by recency.
   */
  Collateral at(Instant at) {
    Comparator<CollateralItem> order =
        Comparator.comparing((CollateralItem item) -> !item.validity().covers(at))
            .thenComparing(item -> item.validity().from(), Comparator.reverseOrder());
    List<CollateralItem> ordered = items.stream().sorted(order).toList();
    List<Item> sorted = new ArrayList<>();
    ordered.forEach(item -> sorted.add(item.forVerifier()));
    // Alias keys go last, so that an item stored under its own key takes precedence.
    ordered.forEach(item -> also(item, sorted));
    return Collateral.of(sorted);
  }

  /** Adds the item under the alias keys by which verifiers look up user-supplied files. */
  private static void also(CollateralItem item, List<Item> into) {
    byte[] raw = item.raw();
    if (item.kind() == Kind.NVIDIA_RIM) {
      try {
        String version = Rim.parse(raw).version().toLowerCase(Locale.ROOT);
        into.add(Item.of(Kind.NVIDIA_RIM, Rim.BY_VERSION + version, raw));
      } catch (AttestException e) {
        // Skip the alias: NVIDIA's reference manifest (RIM) does not parse, so it has no version.
      }
    } else if (item.kind() == Kind.AMD_VCEK && !item.key().equals("vcek")) {
      into.add(Item.of(Kind.AMD_VCEK, "vcek", raw, item.issuerChain()));
    } else if (item.kind() == Kind.TPM_AK_CHAIN) {
      // Any unrecognised certificate chain is classified as TPM_AK_CHAIN, so this may be one of
      // Intel's chains. Check the name of every certificate in it.
      if (names(raw, "SGX TCB Signing")) {
        into.add(Item.of(Kind.INTEL_TCB_SIGNING_CHAIN, "tcb-signing", raw, item.issuerChain()));
      } else if (names(raw, "Intel SGX")) {
        into.add(Item.of(Kind.INTEL_PCK_CHAIN, "pck", raw, item.issuerChain()));
      }
    }
  }

  private static boolean names(byte[] raw, String part) {
    try {
      return Cert.parseAll(raw, CERTIFICATES_MAX).stream()
          .anyMatch(cert -> cert.commonName().contains(part));
    } catch (AttestException e) {
      return false;
    }
  }

  /** Returns whether the bytes are Intel or AMD collateral, and thus not a GPU's certificates. */
  boolean isCpuCollateral(byte[] raw) {
    return items.stream()
        .filter(item ->
            item.kind().name().startsWith("INTEL_") || item.kind().name().startsWith("AMD_"))
        .anyMatch(item -> Arrays.equals(item.raw(), raw));
  }

  /**
   * Returns the evidence's attachments, then the user's files, without duplicates. The list has at
   * most {@code Evidence.ATTACHMENTS_MAX} entries.
   */
  List<byte[]> attachments(List<byte[]> own) {
    Set<String> seen = new LinkedHashSet<>();
    List<byte[]> all = new ArrayList<>();
    Stream.concat(own.stream(), others.stream())
        .filter(bytes -> bytes.length <= Evidence.RAW_BYTES_MAX)
        .filter(bytes -> seen.add(Hashes.sha256Hex(bytes)))
        .limit(Evidence.ATTACHMENTS_MAX)
        .forEach(all::add);
    return all;
  }
}
