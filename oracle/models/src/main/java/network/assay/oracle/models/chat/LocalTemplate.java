package network.assay.oracle.models.chat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.inference.chat.request.Message;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.chat.TemplateRun.Special;
import network.assay.oracle.models.chat.TemplateRun.Unsupported;
import network.assay.oracle.models.chat.TemplateStatements.Statement;

/**
 * Evaluates a chat template in this process, because llama.cpp needs 0.15 ms for each message.
 * llama.cpp still defines the prompt. So a result is used only if each of its branches was taken in
 * a fixed probe, and llama.cpp agreed on all probes. No request changes any state. Thread-safe.
 */
final class LocalTemplate {
  private static final Map<Character, String> ROLES =
      Map.of('s', "system", 'u', "user", 'a', "assistant");

  /** Every order of neighbouring roles, at the start, in the middle and at the end. */
  private static final List<String> PROBE_ROLES =
      List.of(
          "u",
          "su",
          "ua",
          "uau",
          "suaua",
          "suauauau",
          "uauauau",
          "uasuau",
          "usau",
          "au",
          "sau",
          "s",
          "a",
          "us",
          "uas");

  /** Plain text, white space, and the text that stands for tool calls and their results. */
  private static final List<String> PROBE_TEXTS =
      List.of(
          "Text %d",
          " \n\tCafé %d: \"a\" \\ {{ b }} <c>\r\n\n😀 \n", "<tool_response>%d</tool_response>");

  private static final List<String> FUNCTIONS =
      List.of("raise_exception", "strftime_now", "range", "tojson");

  /** llama.cpp's rendering. It throws {@link RequestRefused} if the template refuses. */
  interface Reference {
    String render(List<Message> messages, boolean thinks);
  }

  private final Statement template;
  private final Map<String, Object> variables = new HashMap<>();
  private final BitSet confirmed = new BitSet();

  /** llama.cpp removes the token that begins a text, if the tokenizer adds it. */
  private final String droppedStart;

  private LocalTemplate(Statement template, Map<String, String> given, String droppedStart) {
    this.template = template;
    this.droppedStart = droppedStart;
    FUNCTIONS.forEach(name -> variables.put(name, Special.UNKNOWN));
    variables.putAll(given);
    variables.put("add_generation_prompt", true);
  }

  /** Empty if llama.cpp renders any probe differently. */
  static Optional<LocalTemplate> confirm(
      String source, Map<String, String> variables, Reference reference) {
    Statement template = TemplateStatements.parse(source);
    for (String dropped : List.of("", variables.getOrDefault("bos_token", ""))) {
      LocalTemplate local = new LocalTemplate(template, variables, dropped);
      if (probes().stream()
          .allMatch(probe ->
              local.agrees(probe, false, reference) && local.agrees(probe, true, reference))) {
        return Optional.of(local);
      }
    }
    return Optional.empty();
  }

  private static List<List<Message>> probes() {
    List<List<Message>> probes = new ArrayList<>();
    for (String roles : PROBE_ROLES) {
      probes.add(probe(roles, 0, 0));
      if (roles.length() > 6) {
        probes.addAll(List.of(probe(roles, 1, 0), probe(roles, 2, 0)));
        probes.addAll(List.of(probe(roles, 0, 1), probe(roles, 1, 1), probe(roles, 2, 1)));
      }
    }
    return probes;
  }

  private static List<Message> probe(String roles, int firstText, int step) {
    List<Message> messages = new ArrayList<>();
    for (int at = 0; at < roles.length(); at++) {
      String text = PROBE_TEXTS.get((firstText + step * at) % PROBE_TEXTS.size());
      messages.add(
          new Message(ROLES.getOrDefault(roles.charAt(at), ""), text.replace("%d", "" + at)));
    }
    return messages;
  }

  private boolean agrees(List<Message> probe, boolean thinks, Reference reference) {
    Optional<TemplateRun> run = execute(probe, thinks);
    try {
      run.ifPresent(each -> confirmed.or(each.branches()));
      return run.isEmpty() || prompt(run.get()).equals(reference.render(probe, thinks));
    } catch (RequestRefused _) {
      return false;
    }
  }

  /** Empty if only llama.cpp can render these messages. */
  Optional<String> render(List<Message> messages, boolean thinks) {
    // llama.cpp may represent an empty text in another way.
    return messages.stream().anyMatch(message -> message.content().isEmpty())
        ? Optional.empty()
        : execute(messages, thinks).filter(this::isConfirmed).map(this::prompt);
  }

  private boolean isConfirmed(TemplateRun run) {
    return run.branches().stream().allMatch(confirmed::get);
  }

  private Optional<TemplateRun> execute(List<Message> messages, boolean thinks) {
    TemplateRun run = new TemplateRun(variables);
    run.set("enable_thinking", thinks);
    run.set(
        "messages",
        messages.stream()
            .map(message -> Map.of("role", message.role(), "content", message.content()))
            .toList());
    try {
      template.execute(run);
      return Optional.of(run);
    } catch (Unsupported _) {
      return Optional.empty();
    }
  }

  private String prompt(TemplateRun run) {
    String output = run.output();
    return output.startsWith(droppedStart) ? output.substring(droppedStart.length()) : output;
  }
}
