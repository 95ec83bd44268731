package network.assay.oracle.models.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Everything that decides how vLLM renders and parses for one model.
 *
 * @param files the checkpoint without its weights, by relative path
 * @param toolParser vLLM's name for it; empty for none
 * @param date what the template takes for today, so that all nodes get the same prompt
 * @param version of vLLM
 */
public record RendererSetup(
    Map<String, Path> files,
    String toolParser,
    String reasoningParser,
    LocalDate date,
    String version) {
  private static final List<String> SCRIPTS = List.of("assay_routes.py", "assay_tokens.py");
  private static final String TEMPLATE = "chat_template";

  /**
   * xgrammar allocates many small blocks for each step of a long repetition. A deeper cache of them
   * in glibc halves its time, and holds at most 40 MB for each thread.
   */
  private static final String MALLOC_TUNABLES =
      "glibc.malloc.tcache_count=65535:glibc.malloc.tcache_max=128";

  /** The directives of strftime, each with its pattern in Java. Times are midnight. */
  private static final Map<String, String> DIRECTIVES =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("%Y", "yyyy"),
              Map.entry("%y", "yy"),
              Map.entry("%m", "MM"),
              Map.entry("%-m", "M"),
              Map.entry("%d", "dd"),
              Map.entry("%-d", "d"),
              Map.entry("%B", "MMMM"),
              Map.entry("%b", "MMM"),
              Map.entry("%A", "EEEE"),
              Map.entry("%a", "EEE"),
              Map.entry("%F", "yyyy-MM-dd"),
              Map.entry("%H", "HH"),
              Map.entry("%M", "mm"),
              Map.entry("%S", "ss")));

  public RendererSetup(
      Map<String, Path> files, String toolParser, String reasoningParser, LocalDate date) {
    this(files, toolParser, reasoningParser, date, RendererInstallation.VERSION);
  }

  /**
   * Starts {@code vllm launch render} on a copy of the files. It is offline, and runs no code of
   * the repository.
   */
  public VllmProcess start(int port, Consumer<String> progress) {
    return start(port, Optional.empty(), List.of(), progress);
  }

  /**
   * The same for sealed prompts, with another log than the one beside that copy. It keeps no cache
   * of images, which all consumers would share: a fast answer would confirm a guessed image.
   */
  public VllmProcess startInTee(int port, Path log) {
    return start(port, Optional.of(log), List.of("--mm-processor-cache-gb", "0"), _ -> {});
  }

  private VllmProcess start(
      int port, Optional<Path> log, List<String> flags, Consumer<String> progress) {
    Path program = RendererInstallation.of(version).program(progress);
    Path folder = stage();
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "launch",
                "render",
                folder.resolve("model").toString(),
                "--served-model-name",
                "model",
                "--middleware",
                "assay_routes.Routes",
                "--disable-uvicorn-access-log",
                "--allowed-media-domains",
                "none.invalid"));
    command.addAll(flags);
    if (!toolParser.isEmpty()) {
      command.addAll(List.of("--enable-auto-tool-choice", "--tool-call-parser", toolParser));
    }
    if (!reasoningParser.isEmpty()) {
      command.addAll(List.of("--reasoning-parser", reasoningParser));
    }
    progress.accept("Starting vLLM's renderer");
    return VllmProcess.start(
        command,
        port,
        Map.of(
            "PYTHONPATH",
            folder.toString(),
            "VLLM_TARGET_DEVICE",
            "cpu",
            "CUDA_VISIBLE_DEVICES",
            "",
            "HF_HUB_OFFLINE",
            "1",
            "GLIBC_TUNABLES",
            tunables(),
            "VLLM_SYSTEM_START_DATE",
            date.toString()),
        log.orElse(folder.resolve(ProcessHandle.current().pid() + ".log")));
  }

  /** The operator's own tunables come last, so that they take precedence. */
  private static String tunables() {
    String own = System.getenv("GLIBC_TUNABLES");
    return own == null ? MALLOC_TUNABLES : MALLOC_TUNABLES + ":" + own;
  }

  /**
   * Runs the renderer for other nodes until the thread is interrupted or a start fails. Its
   * watchdog ends it when a request overruns, so it starts again on the same port.
   *
   * @param onReady receives the URL after the first start
   */
  public void serve(int port, Consumer<String> progress, Consumer<String> onReady)
      throws InterruptedException {
    VllmProcess current = start(port, progress);
    try {
      onReady.accept(current.url());
      while (true) {
        progress.accept("The renderer ended with status " + current.process().waitFor());
        current = start(URI.create(current.url()).getPort(), progress);
      }
    } finally {
      current.close();
    }
  }

  private Path stage() {
    try {
      Map<String, byte[]> contents = new TreeMap<>();
      for (String script : SCRIPTS) {
        try (InputStream in =
            Objects.requireNonNull(RendererSetup.class.getResourceAsStream(script))) {
          contents.put(script, in.readAllBytes());
        }
      }
      for (Map.Entry<String, Path> file : files.entrySet()) {
        contents.put(
            "model/" + file.getKey(), dated(file.getKey(), Files.readAllBytes(file.getValue())));
      }
      String hashes =
          contents.entrySet().stream()
              .map(file -> file.getKey() + Hashes.sha256Hex(file.getValue()))
              .collect(Collectors.joining());
      Path folder =
          CacheFiles.cacheHome(System.getenv())
              .resolve("assay/renderers")
              .resolve(Hashes.sha256Hex(hashes.getBytes(UTF_8)));
      for (Map.Entry<String, byte[]> file : contents.entrySet()) {
        AtomicWriter.CACHE.write(folder.resolve(file.getKey()), file.getValue());
      }
      return folder;
    } catch (IOException | JacksonException e) {
      throw new ModelException("The renderer's files cannot be prepared: " + e.getMessage(), e);
    }
  }

  /**
   * A template is a file of its own, or a field that holds one template or a list of named ones.
   */
  private byte[] dated(String name, byte[] content) {
    if (name.endsWith(".jinja")) {
      return dated(new String(content, UTF_8)).getBytes(UTF_8);
    }
    if (!name.matches("(tokenizer_config|processor_config|chat_template)\\.json")
        || !(JsonMapper.shared().readTree(content) instanceof ObjectNode config)) {
      return content;
    }
    if (config.path(TEMPLATE).isString()) {
      config.put(TEMPLATE, dated(config.path(TEMPLATE).asString()));
    }
    for (JsonNode named : config.path(TEMPLATE)) {
      if (named instanceof ObjectNode entry) {
        entry.put("template", dated(entry.path("template").asString("")));
      }
    }
    return JsonMapper.shared().writeValueAsBytes(config);
  }

  /** A macro hides the function of the same name that reads the clock. */
  private String dated(String template) {
    if (!template.contains("strftime_now")) {
      return template;
    }
    StringBuilder macro = new StringBuilder("{%- macro strftime_now(format) -%}{{- format");
    DIRECTIVES.forEach((directive, pattern) ->
        macro.append(
            "|replace('%s', '%s')"
                .formatted(
                    directive,
                    DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH)
                        .format(date.atStartOfDay()))));
    // trim_blocks removes this line break, and so none of the template's own.
    return macro + " -}}{%- endmacro %}\n" + template;
  }
}
