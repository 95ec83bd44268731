package network.assay.coordinator.client.spec;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.PrintableText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Finds or installs Docker Compose, and runs its {@code config}, which needs no engine. */
record ComposeTool(List<String> program) {
  static final String KEEP_ENV_FILES = "--no-env-resolution";
  private static final int OUTPUT_MAX = 1 << 20;
  private static final Duration TIME_MAX = Duration.ofSeconds(30);
  private static final Duration INSTALL_MAX = Duration.ofMinutes(10);

  private static final Pattern UNSET = Pattern.compile("(\\w+)\\\\?\" variable is not set");

  /** A project, and the variables that Compose took as empty. */
  record Config(JsonNode tree, List<String> unset) {}

  private record Answer(boolean succeeded, String out, String errors) {}

  static synchronized ComposeTool find(Consumer<String> say) throws IOException {
    Path cache = CacheFiles.cacheHome(System.getenv()).resolve("assay/compose");
    List<List<String>> candidates = new ArrayList<>();
    onPath("docker").forEach(docker -> candidates.add(List.of(docker, "compose")));
    onPath("docker-compose").forEach(compose -> candidates.add(List.of(compose)));
    for (List<String> candidate : candidates) {
      ComposeTool tool = new ComposeTool(candidate);
      if (tool.isRecent()) {
        return tool;
      }
    }
    Files.createDirectories(cache);
    return CacheFiles.locked(cache.resolve("lock"), () -> installed(cache.resolve("tool"), say));
  }

  private static ComposeTool installed(Path prefix, Consumer<String> say) throws IOException {
    Path own = prefix.resolve("bin/docker-compose");
    ComposeTool tool = new ComposeTool(List.of(own.toString()));
    if (Files.isExecutable(own) && tool.isRecent()) {
      return tool;
    }
    String conda =
        Stream.of("micromamba", "mamba", "conda")
            .flatMap(ComposeTool::onPath)
            .findFirst()
            .orElseThrow(() ->
                problem(
                    "This file needs a recent Docker Compose. Put it, or micromamba, on the PATH."));
    say.accept("Installing Docker Compose from conda-forge into " + prefix + ".");
    Answer answer =
        run(
            new ProcessBuilder(
                conda,
                "create",
                "-q",
                "-y",
                "-p",
                prefix.toString(),
                "--override-channels",
                "-c",
                "conda-forge",
                "docker-compose>=2.40"),
            INSTALL_MAX);
    if (!answer.succeeded()) {
      throw problem("Cannot install Docker Compose: " + reason(answer));
    }
    return tool;
  }

  private boolean isRecent() throws IOException {
    return run(command(List.of("config", "--help"), Map.of()), TIME_MAX)
        .out()
        .contains(KEEP_ENV_FILES);
  }

  /** The project as JSON. Compose sees no variables but the given ones. */
  Config config(List<String> project, Map<String, String> variables, String... flags)
      throws IOException {
    List<String> words = new ArrayList<>(project);
    words.addAll(List.of("config", "--format", "json"));
    words.addAll(List.of(flags));
    Answer answer = run(command(words, variables), TIME_MAX);
    if (!answer.succeeded()) {
      throw problem("Docker Compose refuses the file: " + reason(answer) + advice(answer));
    }
    try {
      return new Config(JsonMapper.shared().readTree(answer.out()), unset(answer));
    } catch (JacksonException _) {
      throw problem("Docker Compose did not answer in JSON. Update it.");
    }
  }

  private static List<String> unset(Answer answer) {
    return UNSET
        .matcher(answer.errors())
        .results()
        .map(found -> found.group(1))
        .distinct()
        .sorted()
        .toList();
  }

  private static String advice(Answer refusal) {
    List<String> unset = unset(refusal);
    String variables = unset.isEmpty() ? "" : " (not set: " + String.join(", ", unset) + ")";
    return refusal.errors().contains("undefined volume")
        ? variables + ". To mount a folder, start its path with ./"
        : variables;
  }

  private ProcessBuilder command(List<String> words, Map<String, String> variables) {
    ProcessBuilder command =
        new ProcessBuilder(Stream.concat(program.stream(), words.stream()).toList());
    command.environment().clear();
    command.environment().putAll(variables);
    return command;
  }

  /** Compose quotes the malformed text of an env file, which may be a secret. */
  private static String reason(Answer answer) {
    String text =
        answer
            .errors()
            .lines()
            .filter(line -> !line.contains("level=warning"))
            .collect(Collectors.joining(" "))
            .replaceFirst(
                "(?s)(failed to (?:read|load) [^:]*(?:: line [0-9]+)?).*", "$1 (check its syntax)")
            .replaceFirst(
                "(?is)(invalid template|unterminated quoted value|unexpected character).*", "$1");
    String line = PrintableText.of(text, " ").strip();
    return line.substring(0, Math.min(500, line.length()));
  }

  private static Answer run(ProcessBuilder command, Duration limit) throws IOException {
    Process process = command.start();
    try {
      process.getOutputStream().close();
      Future<String> out = collect(process.getInputStream());
      Future<String> errors = collect(process.getErrorStream());
      String text = out.get(limit.toSeconds(), TimeUnit.SECONDS);
      boolean succeeded = process.waitFor(TIME_MAX) && process.exitValue() == 0;
      return new Answer(succeeded, text, errors.get(TIME_MAX.toSeconds(), TimeUnit.SECONDS));
    } catch (TimeoutException | ExecutionException _) {
      throw problem(
          "%s exceeded its limit of %d s or 1 MiB of output."
              .formatted(command.command().getFirst(), limit.toSeconds()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private static Future<String> collect(InputStream stream) {
    FutureTask<String> task =
        new FutureTask<>(() -> {
          byte[] bytes = stream.readNBytes(OUTPUT_MAX + 1);
          if (bytes.length > OUTPUT_MAX) {
            throw new IOException("too much output");
          }
          return new String(bytes, StandardCharsets.UTF_8);
        });
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static Stream<String> onPath(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, name))
        .filter(Path::isAbsolute)
        .filter(Files::isExecutable)
        .map(Path::toString)
        .limit(1);
  }

  static SpecText.Unreadable problem(String sentence) {
    return new SpecText.Unreadable(1, 1, "", sentence);
  }
}
