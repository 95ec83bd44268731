package network.assay.oracle.inference.conversation.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntFunction;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.verify.attest.Hashes;

/**
 * Commits to the tokens of a prompt and its answer, so that 64 bytes prove how much of them a later
 * prompt repeats. The tokens are cut into blocks, of which the last is never full. Each link hashes
 * one block with the next link, and the first link is the <i>prefix id</i>.
 *
 * @param end the link after the last block. It is secret, so that the id reveals no text.
 */
public record PrefixChain(int[] tokens, Bytes32 end) {
  /** Only whole blocks count as cached. */
  public static final int BLOCK_TOKENS = 16;

  /** The hash of the first block that a prompt does not repeat, and the link after that block. */
  public record Proof(Bytes32 block, Bytes32 next) {
    public static final Proof NONE = new Proof(Bytes32.ZERO, Bytes32.ZERO);
  }

  public static PrefixChain of(Payload payload, Transcript transcript) {
    int[] prompt = transcript.prompt();
    int[] answer = transcript.answer();
    int[] tokens = Arrays.copyOf(prompt, prompt.length + answer.length);
    System.arraycopy(answer, 0, tokens, prompt.length, answer.length);
    return new PrefixChain(tokens, payload.commit("assay/inference/prefix/v1".getBytes(UTF_8)));
  }

  public Bytes32 id() {
    return linkAt(0);
  }

  /** Hashes each block once, for both the id and a proof. The first tokens are the prompt. */
  public Hashed hash(int promptTokens) {
    Objects.checkFromToIndex(0, promptTokens, tokens.length);
    return new Hashed(this, promptTokens);
  }

  /** The tokens of a prompt that count as cached. */
  public int sharedWith(int[] prompt) {
    int mismatch = Arrays.mismatch(tokens, prompt);
    return (mismatch < 0 ? prompt.length : mismatch) / BLOCK_TOKENS * BLOCK_TOKENS;
  }

  public Proof prove(int[] prompt) {
    int block = sharedWith(prompt) / BLOCK_TOKENS;
    return new Proof(Bytes32.of(new Links(tokens).hashOf(block)), linkAt(block + 1));
  }

  private Bytes32 linkAt(int block) {
    Links links = new Links(tokens);
    return links.fold(links::hashOf, block, blocks(), end.toArray());
  }

  private int blocks() {
    return tokens.length / BLOCK_TOKENS + 1;
  }

  /** A chain with the hashes of its blocks. It is larger than the chain, and not thread-safe. */
  public static final class Hashed {
    private final Links links;
    private final byte[][] blockHashes;
    private final int promptTokens;
    private final Bytes32 id;

    private Hashed(PrefixChain chain, int promptTokens) {
      this.links = new Links(chain.tokens());
      this.blockHashes = new byte[chain.blocks()][];
      Arrays.setAll(blockHashes, links::hashOf);
      this.promptTokens = promptTokens;
      this.id = fold(blockHashes.length, chain.end().toArray());
    }

    public Bytes32 id() {
      return id;
    }

    /** Whether exactly so many tokens of the prompt count as cached after that predecessor. */
    public boolean proves(Proof proof, Bytes32 predecessor, int cachedTokens) {
      if (cachedTokens < 0 || cachedTokens > promptTokens || cachedTokens % BLOCK_TOKENS != 0) {
        return false;
      }
      int block = cachedTokens / BLOCK_TOKENS;
      boolean repeatsMore =
          cachedTokens + BLOCK_TOKENS <= promptTokens
              && Arrays.equals(blockHashes[block], proof.block().toArray());
      return !repeatsMore
          && fold(block, links.link(proof.block().toArray(), proof.next().toArray()))
              .equals(predecessor);
    }

    private Bytes32 fold(int to, byte[] linkOfTo) {
      return links.fold(block -> blockHashes[block], 0, to, linkOfTo);
    }
  }

  /** Hashes with SHA-256, which processors compute several times as fast as keccak256. */
  private static final class Links {
    private final int[] tokens;
    private final MessageDigest sha256 = Hashes.messageDigest("SHA-256");
    private final ByteBuffer bytes = ByteBuffer.allocate(BLOCK_TOKENS * Integer.BYTES);

    Links(int[] tokens) {
      this.tokens = tokens;
    }

    /** The link of block {@code from}, given that of block {@code to}. */
    Bytes32 fold(IntFunction<byte[]> blockHash, int from, int to, byte[] linkOfTo) {
      byte[] link = linkOfTo;
      for (int block = to - 1; block >= from; block--) {
        link = link(blockHash.apply(block), link);
      }
      return Bytes32.of(link);
    }

    byte[] link(byte[] blockHash, byte[] next) {
      sha256.update(blockHash);
      return sha256.digest(next);
    }

    byte[] hashOf(int block) {
      int count = Math.min(BLOCK_TOKENS, tokens.length - block * BLOCK_TOKENS);
      bytes.asIntBuffer().put(tokens, block * BLOCK_TOKENS, count);
      sha256.update(bytes.array(), 0, count * Integer.BYTES);
      return sha256.digest();
    }
  }
}
