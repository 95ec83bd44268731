package network.assay.oracle.inference.chat;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.inference.workload.Usage;

/**
 * What an audit needs besides the request; docs/design/protocol/model-audits.md has the encoding.
 * Logits are stored as fixed-point distances from the largest, so no transcript can hold a NaN.
 *
 * @param logits for each token of the answer; {@link TopLogits#NONE} where none are reported
 */
public record Transcript(int[] prompt, int[] answer, List<TopLogits> logits, Sampler sampler) {
  private static final float STEPS_PER_LOGIT = 256;

  public Usage usage() {
    return new Usage(prompt.length, answer.length);
  }

  public byte[] encode() {
    int entries = logits.stream().mapToInt(TopLogits::size).sum();
    ByteBuffer out = ByteBuffer.allocate(9 + 4 * prompt.length + 5 * answer.length + 6 * entries);
    out.put((byte) sampler.code()).putInt(prompt.length).putInt(answer.length);
    out.asIntBuffer().put(prompt).put(answer);
    out.position(out.position() + Integer.BYTES * (prompt.length + answer.length));
    for (TopLogits top : logits) {
      out.put((byte) top.size());
      for (int rank = 0; rank < top.size(); rank++) {
        int steps = Math.round((top.logits()[0] - top.logits()[rank]) * STEPS_PER_LOGIT);
        out.putInt(top.ids()[rank]).putChar((char) Math.clamp(steps, 0, Character.MAX_VALUE));
      }
    }
    return out.array();
  }

  /** Empty if the bytes are not a transcript. */
  public static Optional<Transcript> decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      Sampler sampler = Sampler.ofCode(in.get()).orElseThrow(IllegalArgumentException::new);
      int promptTokens = in.getInt();
      int answerTokens = in.getInt();
      int[] prompt = ids(in, promptTokens);
      int[] answer = ids(in, answerTokens);
      List<TopLogits> logits = new ArrayList<>();
      while (logits.size() < answer.length) {
        logits.add(topLogits(in));
      }
      require(!in.hasRemaining());
      return Optional.of(new Transcript(prompt, answer, logits, sampler));
    } catch (BufferUnderflowException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private static int[] ids(ByteBuffer in, int count) {
    require(count >= 0 && count <= in.remaining() / Integer.BYTES);
    int[] ids = new int[count];
    in.asIntBuffer().get(ids);
    in.position(in.position() + Integer.BYTES * count);
    return ids;
  }

  private static TopLogits topLogits(ByteBuffer in) {
    int size = in.get();
    require(size >= 0 && size <= Sampling.TOP_K);
    TopLogits top = size == 0 ? TopLogits.NONE : new TopLogits(new int[size], new float[size]);
    for (int rank = 0; rank < size; rank++) {
      top.ids()[rank] = in.getInt();
      top.logits()[rank] = -in.getChar() / STEPS_PER_LOGIT;
      require(top.rankOf(top.ids()[rank]) == rank);
      require(rank == 0 || top.logits()[rank] <= top.logits()[rank - 1]);
    }
    return top;
  }

  private static void require(boolean wellFormed) {
    if (!wellFormed) {
      throw new IllegalArgumentException("The transcript is malformed.");
    }
  }
}
