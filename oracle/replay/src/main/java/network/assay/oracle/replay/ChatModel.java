package network.assay.oracle.replay;

import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.contracts.protocol.work.Conversation.Role;
import network.assay.oracle.verify.work.ModelRunner;

/**
 * A registered chat model. It decodes greedily, so each conversation has exactly one answer.
 *
 * <p>A message is encoded as its role token, its text and the end token. The answer starts after
 * the assistant token and stops before the next end token. This class is thread-safe, and each run
 * computes on the calling thread.
 */
public final class ChatModel implements AutoCloseable {
  private final ModelId model;
  private final BytePairTokenizer tokenizer;
  private final DecoderNetwork network;
  private final Map<Role, Integer> roles;
  private final int end;
  private final ReentrantReadWriteLock openLock = new ReentrantReadWriteLock();
  private boolean closed;

  ChatModel(ModelId model, BytePairTokenizer tokenizer, DecoderNetwork network) {
    this.model = model;
    this.tokenizer = tokenizer;
    this.network = network;
    this.roles =
        Map.of(
            Role.SYSTEM, tokenizer.special("<|system|>"),
            Role.USER, tokenizer.special("<|user|>"),
            Role.ASSISTANT, tokenizer.special("<|assistant|>"));
    this.end = tokenizer.special("<|end|>");
  }

  /**
   * Loads the model.
   *
   * @throws IllegalStateException if its files are missing, have the wrong hash, or fail to load
   */
  public static ChatModel load(ModelId model) {
    BytePairTokenizer tokenizer = BytePairTokenizer.read(ModelFiles.tokenizer(model));
    try (OrtSession.SessionOptions options = SharedModels.options()) {
      DecoderNetwork network = new DecoderNetwork(ModelFiles.weights(model), options);
      return new ChatModel(model, tokenizer, network);
    } catch (OrtException e) {
      throw new IllegalStateException(
          "cannot load " + model.name() + " into ONNX Runtime: " + e.getMessage(), e);
    }
  }

  public ModelId model() {
    return model;
  }

  private int role(Role role) {
    return Objects.requireNonNull(roles.get(role));
  }

  private List<Integer> prompt(Conversation asked) {
    List<Integer> ids = new ArrayList<>();
    for (Conversation.Message message : asked.messages()) {
      ids.add(role(message.role()));
      ids.addAll(tokenizer.encode(message.text()));
      ids.add(end);
    }
    ids.add(role(Role.ASSISTANT));
    return ids;
  }

  /**
   * Generates the answer to a conversation.
   *
   * @throws IllegalStateException if this handle is closed or the runtime fails
   */
  public ChatAnswer answer(Conversation asked) {
    int[] prompt = array(prompt(asked));
    return open(reading -> {
      List<Integer> said = new ArrayList<>();
      int[] likeliest = {end};
      DecoderNetwork.Logits next = (_, logits) -> likeliest[0] = largest(logits);
      reading.read(prompt, next);
      while (said.size() < asked.answerTokensMax() && likeliest[0] != end) {
        said.add(likeliest[0]);
        reading.read(new int[] {likeliest[0]}, next);
      }
      boolean stopped = said.size() < asked.answerTokensMax();
      return new ChatAnswer(prompt.length, stopped, said, text(said));
    });
  }

  /** Returns the index of the largest logit, and the lowest index in a tie. */
  private static int largest(float[] logits) {
    int largest = 0;
    for (int token = 1; token < logits.length; token++) {
      if (logits[token] > logits[largest]) {
        largest = token;
      }
    }
    return largest;
  }

  /**
   * Evaluates an existing answer in one pass ({@link ModelRunner.Talker#read}).
   *
   * @throws ProtocolException if the answer contains an unknown token or the end token
   * @throws IllegalStateException if this handle is closed or the runtime fails
   */
  public ModelRunner.Reread read(Conversation asked, ChatAnswer answer) {
    String text = text(answer.tokens());
    if (answer.tokens().contains(end)) {
      throw new ProtocolException("TOKEN_AFTER_END", "an answer that ends at its end", "more");
    }
    int before = prompt(asked).size();
    List<Integer> said = new ArrayList<>(answer.tokens());
    if (answer.stopped()) {
      said.add(end);
    }
    return open(reading -> {
      List<ModelRunner.Choice> choices = new ArrayList<>();
      reading.read(
          tokens(asked, answer.tokens()),
          (place, logits) -> {
            int next = place - before + 1;
            if (next >= 0 && next < said.size()) {
              choices.add(ModelRunner.Choice.of(logits, said.get(next)));
            }
          });
      return new ModelRunner.Reread(before, text, choices);
    });
  }

  /** Returns the token ids of the prompt, followed by those of the answer. */
  int[] tokens(Conversation asked, List<Integer> answer) {
    List<Integer> all = prompt(asked);
    all.addAll(answer);
    return array(all);
  }

  String text(List<Integer> answer) {
    return tokenizer.decode(answer);
  }

  private static int[] array(List<Integer> ids) {
    return ids.stream().mapToInt(Integer::intValue).toArray();
  }

  @FunctionalInterface
  private interface Run<T> {
    T with(DecoderNetwork.Reading reading) throws OrtException;
  }

  private <T> T open(Run<T> run) {
    openLock.readLock().lock();
    try {
      if (closed) {
        throw new IllegalStateException(
            "expected an open model, got " + model.name() + " after close");
      }
      try (DecoderNetwork.Reading reading = network.begin()) {
        return run.with(reading);
      }
    } catch (OrtException e) {
      throw new IllegalStateException(
          "ONNX Runtime cannot run " + model.name() + ": " + e.getMessage(), e);
    } finally {
      openLock.readLock().unlock();
    }
  }

  /** Waits for runs in progress and frees the weights. A second call does nothing. */
  @Override
  public void close() {
    openLock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        network.close();
      }
    } catch (OrtException e) {
      throw new IllegalStateException("cannot free " + model.name() + ": " + e.getMessage(), e);
    } finally {
      openLock.writeLock().unlock();
    }
  }
}
