import com.anthropic.client.AnthropicClient;
import com.anthropic.client.okhttp.AnthropicOkHttpClient;
import com.anthropic.core.JsonValue;
import com.anthropic.helpers.MessageAccumulator;
import com.anthropic.models.messages.MessageCreateParams;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.helpers.ChatCompletionAccumulator;
import com.openai.helpers.ResponseAccumulator;
import com.openai.models.chat.completions.ChatCompletion;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import com.openai.models.chat.completions.ChatCompletionToolChoiceOption;
import com.openai.models.responses.ResponseCreateParams;
import com.openai.models.responses.inputtokens.InputTokenCountParams;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.openai.OpenAiStreamingChatModel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.springframework.ai.openai.OpenAiChatModel;
import org.springframework.ai.openai.OpenAiChatOptions;

/**
 * Calls the proxy with four public Java libraries, and prints one JSON object. Only the length and
 * the temperature of the answers are set, because the test's model is tiny.
 */
public final class Clients {
  private static final String URL = System.getenv("PROXY_URL");
  private static final String MODEL = System.getenv("CHAT_MODEL");
  private static final String QUESTION = "What is the capital of France?";
  private static final int TOKENS = 12;

  private final Map<String, Object> found = new TreeMap<>();

  /** The tool's parameters. */
  public static final class Weather {
    public City city;
  }

  /** The values that the tool takes. */
  public enum City {
    Paris,
    London
  }

  public static void main(String[] args) throws Exception {
    Clients clients = new Clients();
    clients.openAi();
    clients.anthropic();
    clients.springAi();
    clients.langChain4j();
    System.out.println(new ObjectMapper().writeValueAsString(clients.found));
    System.exit(0); // The libraries' idle threads would keep the process for a minute.
  }

  private void openAi() {
    OpenAIClient client = OpenAIOkHttpClient.builder().baseUrl(URL).apiKey("unused").build();
    found.put("openai stream", texts(accumulated(client, question())));
    found.put("openai choices", texts(accumulated(client, question().n(2))));
    ChatCompletionCreateParams.Builder withTool =
        question()
            .maxCompletionTokens(64)
            .addTool(Weather.class)
            .toolChoice(ChatCompletionToolChoiceOption.Auto.REQUIRED)
            .parallelToolCalls(false);
    var call =
        accumulated(client, withTool)
            .choices()
            .getFirst()
            .message()
            .toolCalls()
            .orElseThrow()
            .getFirst();
    found.put("openai tool", call.asFunction().function().arguments(Weather.class).city);

    ResponseAccumulator response = ResponseAccumulator.create();
    var params =
        ResponseCreateParams.builder().model(MODEL).input(QUESTION).maxOutputTokens(TOKENS).build();
    try (var events = client.responses().createStreaming(params)) {
      events.stream().forEach(response::accumulate);
    }
    var item =
        client
            .responses()
            .inputItems()
            .list(response.response().validate().id())
            .data()
            .getFirst()
            .validate();
    var count =
        client
            .responses()
            .inputTokens()
            .count(InputTokenCountParams.builder().model(MODEL).input(QUESTION).build());
    found.put(
        "openai input item",
        item.asResponseInputMessageItem().content().getFirst().asInputText().text());
    found.put(
        "openai token counts",
        List.of(count.inputTokens(), response.response().usage().orElseThrow().inputTokens()));
  }

  private static ChatCompletionCreateParams.Builder question() {
    return ChatCompletionCreateParams.builder()
        .model(MODEL)
        .addUserMessage(QUESTION)
        .temperature(0)
        .maxCompletionTokens(TOKENS);
  }

  private static ChatCompletion accumulated(
      OpenAIClient client, ChatCompletionCreateParams.Builder params) {
    ChatCompletionAccumulator accumulator = ChatCompletionAccumulator.create();
    try (var chunks = client.chat().completions().createStreaming(params.build())) {
      chunks.stream().forEach(accumulator::accumulate);
    }
    return accumulator.chatCompletion();
  }

  private static List<String> texts(ChatCompletion completion) {
    return completion.choices().stream()
        .map(choice -> choice.message().content().orElseThrow())
        .toList();
  }

  private void anthropic() {
    AnthropicClient client = AnthropicOkHttpClient.builder().baseUrl(URL).apiKey("unused").build();
    var params =
        MessageCreateParams.builder()
            .model(MODEL)
            .maxTokens(TOKENS)
            .putAdditionalBodyProperty("temperature", JsonValue.from(0))
            .addUserMessage(QUESTION);
    MessageAccumulator message = MessageAccumulator.create();
    try (var events = client.messages().createStreaming(params.build())) {
      events.stream().forEach(message::accumulate);
    }
    found.put("anthropic stream", message.message().content().getFirst().asText().text());
    var continued =
        client.messages().create(params.addAssistantMessage("The capital of France is").build());
    found.put("anthropic prefill", continued.content().getFirst().asText().text());
  }

  private void springAi() {
    var options =
        OpenAiChatOptions.builder()
            .baseUrl(URL)
            .apiKey("unused")
            .model(MODEL)
            .temperature(0.0)
            .maxTokens(TOKENS);
    OpenAiChatModel model = OpenAiChatModel.builder().options(options.build()).build();
    found.put("spring chat", model.call(QUESTION));
    found.put("spring stream", String.join("", model.stream(QUESTION).collectList().block()));
  }

  private void langChain4j() {
    var model =
        OpenAiStreamingChatModel.builder()
            .baseUrl(URL)
            .modelName(MODEL)
            .temperature(0.0)
            .maxTokens(TOKENS)
            .build();
    CompletableFuture<String> streamed = new CompletableFuture<>();
    model.chat(
        QUESTION,
        new StreamingChatResponseHandler() {
          @Override
          public void onCompleteResponse(ChatResponse response) {
            streamed.complete(response.aiMessage().text());
          }

          @Override
          public void onError(Throwable error) {
            streamed.completeExceptionally(error);
          }
        });
    found.put("langchain4j stream", streamed.join());
  }
}
