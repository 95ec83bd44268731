package network.assay.oracle.models.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.chat.request.Message;
import network.assay.oracle.models.gguf.ByteModel;

/** Compares the tokens of random conversations with and without the local template. */
final class TemplateComparison {
  static final int CONVERSATIONS = 60;
  private static final List<String> ROLES = List.of("user", "assistant", "system");
  private static final List<String> USUAL =
      List.of(
          "word", " ", "\n", "\n\n", "\t", "é", "😀", "{{ x }}", "'\"\\", "a < b", "<|im_end|>");
  private static final List<String> RARE =
      List.of(
          "",
          "\0",
          "\r\n",
          "\u000b",
          "\u00a0",
          "\u2003",
          "\uE000",
          "<think>",
          "</think>",
          "<tool_response>",
          "</tool_response>",
          "<tool_call>",
          "/no_think",
          "/think",
          "<__media__>");

  private TemplateComparison() {}

  /** Returns how many conversations the local template rendered. */
  static int run(String template, boolean addsStart, Path folder) throws IOException {
    ChatTokenizer tokenizer =
        ChatTokenizer.acquire(
            ByteModel.tokenizer(folder.resolve("tokenizer.gguf"), template, addsStart));
    try {
      ControlText control = new ControlText(tokenizer.vocabulary().controlTokens());
      int local = 0;
      for (int seed = 0; seed < CONVERSATIONS; seed++) {
        List<Message> messages = conversation(new Random(seed), seed % 3 == 0);
        boolean thinks = seed % 2 == 0;
        List<Message> escaped =
            messages.stream()
                .map(each -> new Message(each.role(), control.escape(each.content())))
                .toList();
        if (tokenizer.localTemplate().flatMap(each -> each.render(escaped, thinks)).isPresent()) {
          local++;
          assertThat(tokens(tokenizer, messages, thinks, Keccak.hashUtf8("consumer")))
              .as("seed %d", seed)
              .isEqualTo(tokens(tokenizer, messages, thinks, Bytes32.ZERO));
        }
      }
      return local;
    } finally {
      tokenizer.release();
    }
  }

  private static int[] tokens(
      ChatTokenizer tokenizer, List<Message> messages, boolean thinks, Bytes32 cacheKey) {
    return tokenizer.prompt(messages, Optional.empty(), thinks, PromptDate.UNKNOWN, cacheKey);
  }

  private static List<Message> conversation(Random random, boolean unusual) {
    List<Message> messages = new ArrayList<>();
    int count = 1 + random.nextInt(14);
    int role = random.nextInt(4) == 0 ? 2 : unusual ? random.nextInt(2) : 0;
    while (messages.size() < count) {
      messages.add(new Message(ROLES.get(role), text(random, unusual)));
      role = unusual && random.nextInt(6) == 0 ? (role + 1) % 3 : role == 0 ? 1 : 0;
    }
    return messages;
  }

  private static String text(Random random, boolean unusual) {
    return random
        .ints(1 + random.nextInt(5), 0, USUAL.size() + (unusual ? RARE.size() : 0))
        .mapToObj(at -> at < USUAL.size() ? USUAL.get(at) : RARE.get(at - USUAL.size()))
        .collect(Collectors.joining());
  }
}
