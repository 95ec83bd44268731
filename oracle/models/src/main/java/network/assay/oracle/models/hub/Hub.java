package network.assay.oracle.models.hub;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.ManifestRules;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Model repositories on the Hugging Face hub. Thread-safe; processes may share the cache. */
public final class Hub {
  private static final Pattern REVISION =
      Pattern.compile("\\w[\\w.+-]{0,127}(/\\w[\\w.+-]{0,127}){0,3}");
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{40}|[0-9a-f]{64}");
  private static final int SHA_256_DIGITS = 64;
  private static final int HISTORY_PAGES_MAX = 40;
  private static final int LISTING_BYTES_MAX = 16 << 20;
  private static final JsonMapper JSON = JsonMapper.shared();

  /**
   * A repository at one commit.
   *
   * @param listing the relative paths of its files
   */
  public record Snapshot(String commit, List<String> listing) {}

  private final HubSettings settings;
  private final HubHttp http;

  /** Takes its cache, token, endpoint and proxy from these environment variables. */
  public Hub(Map<String, String> environment) {
    this.settings = new HubSettings(environment);
    this.http = new HubHttp(settings);
  }

  /** Looks up a branch, tag or commit. Falls back to the cache if the hub does not respond. */
  public Snapshot resolve(String repository, String revision, Consumer<String> progress) {
    if (!REVISION.matcher(revision).matches()) {
      throw new ModelException("\"" + revision + "\" is not a branch, tag or commit.");
    }
    try {
      try {
        return lookUp(repository, revision);
      } catch (IOException | ModelException e) {
        Optional<Snapshot> cached = cached(repository, revision);
        if (cached.isEmpty()) {
          throw e;
        }
        progress.accept("The hub is not available; using the cached copy of " + repository);
        return cached.get();
      }
    } catch (IOException e) {
      throw failed(repository, e);
    }
  }

  private Snapshot lookUp(String repository, String revision) throws IOException {
    Path reference = folder(repository).resolve("refs").resolve(revision);
    String path =
        "/api/models/"
            + repository
            + "/revision/"
            + URLEncoder.encode(revision, StandardCharsets.UTF_8);
    JsonNode model = json(path, repository + "@" + revision);
    String commit = model.path("sha").stringValue("");
    if (!ManifestRules.isCommit(commit)
        || (ManifestRules.isCommit(revision) && !commit.equals(revision))) {
      throw new IOException("the response does not name the commit");
    }
    if (!commit.equals(revision) && !commit.equals(read(reference))) {
      AtomicWriter.CACHE.write(reference, commit.getBytes(StandardCharsets.US_ASCII));
    }
    return new Snapshot(
        commit,
        model
            .path("siblings")
            .valueStream()
            .map(file -> file.path("rfilename").stringValue(""))
            .sorted()
            .toList());
  }

  private JsonNode json(String path, String subject) throws IOException {
    try (InputStream in = http.api(path, subject).getInputStream()) {
      return JSON.readTree(in.readNBytes(LISTING_BYTES_MAX));
    } catch (JacksonException e) {
      throw new IOException("the response is not JSON", e);
    }
  }

  /**
   * Whether the repository's owner published the commit: on main, or as a branch or tag. The hub
   * also serves the commits of pull requests, which anyone can open. With HF_HUB_OFFLINE, the
   * operator vouches for the cache.
   */
  public boolean isPublished(String repository, String commit) {
    if (settings.isOffline() || resolve(repository, "main", _ -> {}).commit().equals(commit)) {
      return true;
    }
    String api = "/api/models/" + repository;
    try {
      JsonNode refs = json(api + "/refs", repository);
      boolean found =
          Stream.of("branches", "tags")
              .anyMatch(kind -> has(refs.path(kind), "targetCommit", commit));
      for (int page = 0; !found && page < HISTORY_PAGES_MAX; page++) {
        JsonNode commits = json(api + "/commits/main?p=" + page, repository);
        if (commits.isEmpty()) {
          return false;
        }
        found = has(commits, "id", commit);
      }
      return found;
    } catch (IOException e) {
      throw failed(repository, e);
    }
  }

  private static boolean has(JsonNode list, String field, String value) {
    return list.valueStream().anyMatch(item -> item.path(field).stringValue("").equals(value));
  }

  /** Writes at most the first bytes of a file. No hash covers them. */
  public void copyStart(String repository, String commit, String path, long bytes, Path target) {
    ModelFile.checkPath(path);
    try {
      HttpURLConnection response =
          http.download("/" + repository + "/resolve/" + commit + "/" + path, path, 0);
      CacheFiles.createParent(target);
      try (FileChannel out =
          FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        out.transferFrom(Channels.newChannel(response.getInputStream()), 0, bytes);
      } finally {
        response.disconnect();
      }
    } catch (IOException e) {
      throw failed(repository + "/" + path, e);
    }
  }

  private Optional<Snapshot> cached(String repository, String revision) throws IOException {
    String commit =
        ManifestRules.isCommit(revision)
            ? revision
            : read(folder(repository).resolve("refs").resolve(revision));
    if (!ManifestRules.isCommit(commit) || !Files.isDirectory(snapshot(repository, commit))) {
      return Optional.empty();
    }
    return Optional.of(new Snapshot(commit, CacheFiles.list(snapshot(repository, commit))));
  }

  private static String read(Path reference) throws IOException {
    return Files.isRegularFile(reference) ? Files.readString(reference).strip() : "";
  }

  /**
   * A file from the cache, downloaded first if it is missing or damaged.
   *
   * @param bytesMax a larger file is refused before its download
   */
  public Path file(
      String repository, String commit, String path, long bytesMax, Consumer<String> progress) {
    ModelFile.checkPath(path);
    Path link = snapshot(repository, commit).resolve(path);
    String subject = repository + "/" + path;
    try {
      if (isIntact(link)) {
        return link;
      }
      String urlPath = "/" + repository + "/resolve/" + commit + "/" + path;
      HttpURLConnection head = http.head(urlPath, subject);
      String hash = header(head, "X-Linked-ETag", "ETag", HASH);
      long bytes = size(head);
      if (bytes > bytesMax) {
        throw new ModelException(
            "%s has %d bytes, but at most %d are expected.".formatted(subject, bytes, bytesMax));
      }
      return fetch(
          new BlobDownload(http, urlPath, subject, bytes, progress),
          folder(repository),
          hash,
          link);
    } catch (IOException e) {
      throw failed(subject, e);
    }
  }

  /**
   * A file's hash and size. The hub states those of large files, so only a small one is downloaded.
   */
  public ModelFile describe(
      String repository, String commit, String path, Consumer<String> progress) {
    ModelFile.checkPath(path);
    try {
      if (!Files.exists(snapshot(repository, commit).resolve(path))) {
        HttpURLConnection head =
            http.head("/" + repository + "/resolve/" + commit + "/" + path, path);
        String hash = header(head, "X-Linked-ETag", "ETag", HASH);
        if (hash.length() == SHA_256_DIGITS) {
          return new ModelFile(path, hash, size(head));
        }
      }
      return FileHashes.describe(path, file(repository, commit, path, Long.MAX_VALUE, progress));
    } catch (IOException e) {
      throw failed(repository + "/" + path, e);
    }
  }

  private static long size(HttpURLConnection head) throws IOException {
    return Long.parseLong(
        header(head, "X-Linked-Size", "Content-Length", Pattern.compile("\\d{1,15}")));
  }

  private Path fetch(BlobDownload download, Path folder, String hash, Path link)
      throws IOException {
    Path blob = folder.resolve("blobs").resolve(hash);
    Path lock =
        settings.cache().resolve(".locks").resolve(folder.getFileName()).resolve(hash + ".lock");
    return CacheFiles.locked(
        lock,
        () -> {
          if (!BlobDownload.hasHash(blob, hash)) {
            download.to(blob);
          }
          if (!isIntact(link)) {
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, CacheFiles.createParent(link).relativize(blob));
          }
          return link;
        });
  }

  /** A cache that was copied without its links has no hashes to compare. */
  private static boolean isIntact(Path link) throws IOException {
    String name =
        Files.isSymbolicLink(link)
            ? String.valueOf(Files.readSymbolicLink(link).getFileName())
            : "";
    return HASH.matcher(name).matches()
        ? BlobDownload.hasHash(link, name)
        : Files.isRegularFile(link);
  }

  private static String header(
      HttpURLConnection response, String preferred, String fallback, Pattern form)
      throws IOException {
    return Stream.of(preferred, fallback)
        .flatMap(name -> Stream.ofNullable(response.getHeaderField(name)))
        .findFirst()
        .map(value -> value.replaceAll("^W/|\"", ""))
        .filter(form.asMatchPredicate())
        .orElseThrow(() -> new IOException("the response has no valid " + fallback));
  }

  private Path snapshot(String repository, String commit) {
    if (!ManifestRules.isCommit(commit)) {
      throw new ModelException("A hub commit is 40 hexadecimal digits.");
    }
    return folder(repository).resolve("snapshots").resolve(commit);
  }

  private Path folder(String repository) {
    if (!ManifestRules.isHubId(repository)) {
      throw new ModelException("\"" + repository + "\" is not a hub id of the form OWNER/NAME.");
    }
    return settings.cache().resolve("models--" + repository.replace("/", "--"));
  }

  private ModelException failed(String subject, IOException e) {
    return new ModelException(
        "Cannot download %s from %s (%s). Check the connection and try again; downloads resume."
            .formatted(subject, settings.endpoint().getHost(), e),
        e);
  }

  public boolean hasMirror() {
    return settings.mirror().isPresent();
  }

  /** Downloads a file that its registrar has published at the mirror. */
  public Path mirrored(ModelFile file, Path folder, Consumer<String> progress) {
    Path blob = folder.resolve(file.sha256());
    try {
      new BlobDownload(
              new HubHttp(settings.mirror().orElseThrow()),
              "/v1/model-files/" + file.sha256(),
              file.path(),
              file.bytes(),
              progress)
          .to(blob);
      return blob;
    } catch (IOException e) {
      throw new ModelException(
          "ASSAY_MODEL_MIRROR did not serve " + file.path() + ": " + e.getMessage(), e);
    }
  }
}
