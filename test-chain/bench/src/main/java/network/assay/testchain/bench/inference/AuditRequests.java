package network.assay.testchain.bench.inference;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.workload.Call;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The requests of the audit trials. The trial and its number determine each; none calibrates. */
final class AuditRequests {
  private static final JsonMapper JSON = JsonMapper.shared();

  /** Each line has the questions of one language, then its topics. */
  private static final List<String> LANGUAGES =
      List.of(
          "Write a long story about %s.|Explain in detail why people care about %s.|Write a long"
              + " essay on %s.|Give me twenty facts about %s.#volcanoes|chess|old maps|honey bees|jazz"
              + "|the night sky|railways|glaciers|street markets|deserts|libraries|sailing|tea|clocks",
          "Write a Python class for %s, with tests.|Implement %s in JavaScript and explain it.|Write"
              + " a Rust module for %s.#a priority queue|a CSV parser|binary search|an LRU cache"
              + "|matrix multiplication|a rate limiter|a text editor|a bank account",
          "请写一篇关于%s的短文。|什么是%s？|用中文描述%s。#熊猫|茶文化|春节|人工智能|黄河|书法",
          "%sについて日本語で説明してください。|%sの物語を書いてください。#桜|新幹線|猫|富士山|寿司",
          "Расскажи подробно про %s.|Напиши стихи про %s.#космос|Байкал|шахматы|осень|поезда",
          "Escribe un cuento sobre %s.|Explica qué sabes de %s.#los gatos|el desierto|la luna|el café",
          "Schreibe einen Aufsatz über %s.|Was weißt du über %s?#Brücken|Wälder|Käse|die Nordsee",
          "اكتب فقرة عن %s.|ما هو %s؟#البحر|القمر|التعليم|السفر",
          "%s के बारे में बताइए।|%s에 대해 설명해 주세요.#गंगा|क्रिकेट|김치|서울",
          "Answer with emoji only: %s|Continue: %s|What does %s mean?#🐶🐱🐭🐹|🍕🍔🌮🍣🍩|👩‍👩‍👧‍👦🏡❤️|🇯🇵🇧🇷🇰🇪|🔥🔥🔥💯");

  static final List<String> SETTINGS =
      List.of(
          "{}",
          "{\"temperature\":0}",
          "{\"temperature\":0.7}",
          "{\"temperature\":0.8,\"top_p\":0.9}",
          "{\"temperature\":1.4}",
          "{\"temperature\":0.2}",
          "{\"top_p\":0.5,\"seed\":7}",
          "{\"temperature\":2}",
          "{\"temperature\":0.3,\"stop\":[\"\\n\\n\\n\"]}",
          "{\"response_format\":{\"type\":\"json_object\"}}",
          "{\"temperature\":1}");

  static final JsonNode TOOLS =
      JSON.readTree(
          """
          [{"type":"function","function":{"name":"save","parameters":{"type":"object",
            "required":["text","rating"],"properties":{"text":{"type":"string"},"rating":{"enum":[1,2,3]}}}}}]
          """);

  private AuditRequests() {}

  /** An honest request with its own prompt. Some have tools, and some a long answer. */
  static Call varied(int number) {
    ObjectNode body = (ObjectNode) JSON.readTree(honest(2 * number).body());
    if (number % 13 == 3) {
      body.put("tool_choice", number % 2 == 0 ? "auto" : "required").set("tools", TOOLS);
    }
    body.put("max_tokens", number % 60 == 20 ? 384 : AuditTrial.HONEST.tokens);
    return new Call(JSON.writeValueAsBytes(body), Keccak.hashUtf8("varied " + number));
  }

  /** The same request with another limit. */
  static Call limited(Call call, int tokens) {
    return new Call(
        JSON.writeValueAsBytes(((ObjectNode) JSON.readTree(call.body())).put("max_tokens", tokens)),
        call.nonce());
  }

  /** Two thirds of each language's short prompts are served in a crowd of concurrent requests. */
  static boolean isCrowded(int pair) {
    return !isLong(pair) && pair / LANGUAGES.size() % 3 != 0;
  }

  private static boolean isLong(int pair) {
    return pair % 50 == 7;
  }

  /** Numbers 2n and 2n + 1 share their prompt, so the engine has the second in its cache. */
  static Call honest(int number) {
    int pair = number / 2;
    Random random = new Random(pair);
    String question;
    if (isLong(pair)) {
      question = report(random, pair % 500 == 257 ? 160 : 30);
    } else if (pair % 11 == 5) {
      question =
          "Keep going: "
              + (pick(random, "ha|0 1|go go stop|喵|=-") + " ").repeat(8 + random.nextInt(24));
    } else {
      question = question(random, LANGUAGES.get(pair % LANGUAGES.size()));
    }
    ObjectNode body =
        (ObjectNode)
            JSON.readTree(
                SETTINGS.get(new Random(31L * number).nextInt(1 << 20) % SETTINGS.size()));
    ArrayNode messages = body.put("max_tokens", AuditTrial.HONEST.tokens).putArray("messages");
    if (random.nextInt(4) > 0) {
      messages
          .addObject()
          .put("role", "system")
          .put("content", pick(random, "Be thorough.|Be kind.|You are a poet."));
    }
    messages.addObject().put("role", "user").put("content", question);
    return new Call(JSON.writeValueAsBytes(body), Keccak.hashUtf8("honest " + number));
  }

  /** English prose and code: a cheat is hardest to see where the model is most certain. */
  static Call cheated(AuditTrial trial, int number, double temperature) {
    String question =
        question(new Random(1_000_003L * (number + 1)), LANGUAGES.get(number % 3 / 2));
    ObjectNode body = JSON.createObjectNode();
    body.put("max_tokens", trial.tokens).put("temperature", temperature);
    body.putArray("messages").addObject().put("role", "user").put("content", question);
    return new Call(JSON.writeValueAsBytes(body), Keccak.hashUtf8(trial + " " + number));
  }

  private static String question(Random random, String language) {
    int split = language.indexOf('#');
    return pick(random, language.substring(0, split))
        .replace("%s", pick(random, language.substring(split + 1)));
  }

  private static String report(Random random, int lines) {
    return IntStream.range(0, lines)
            .mapToObj(_ ->
                "%s sold %d %s in %s."
                    .formatted(
                        pick(random, "Amira|Bo|Carlos|Dagny|Eun-ji"),
                        random.nextInt(500),
                        pick(random, "lamps|kettles|bicycles|rugs"),
                        pick(random, "Lagos|Oslo|Lima|Hanoi")))
            .collect(Collectors.joining("\n"))
        + "\nSummarise these sales.";
  }

  private static String pick(Random random, String options) {
    String[] all = options.split("\\|", -1);
    return all[random.nextInt(1 << 20) % all.length];
  }
}
