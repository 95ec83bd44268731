package network.assay.oracle.audit.chat;

import network.assay.oracle.inference.workload.Sampler;

/**
 * The noise that vLLM adds to each logit. It depends only on the seed, the position and the token.
 */
@FunctionalInterface
public interface GumbelNoise {
  /** The noise for a token at a position of the answer. */
  double at(int position, int token);

  /** The noise of one answer. The seed is unsigned. */
  static GumbelNoise of(Sampler sampler, int seed, int promptTokens, int answerTokens) {
    if (sampler == Sampler.VLLM_GPU) {
      // The kernel hashes the position of the token before, counted from the start of the prompt.
      return (position, token) -> {
        long hash = Integer.toUnsignedLong(murmur3(seed, 0, promptTokens - 1 + position, token));
        return -Math.log(-Math.log1p(-((double) hash + 0.5) * 0x1p-32));
      };
    }
    long[] keys = Draws.torchIntegers(answerTokens, seed);
    return (position, token) -> {
      long hash = splitMix(splitMix(keys[position]) + (token + 1L) * 0x9e3779b97f4a7c15L);
      return -Math.log(-Math.log(((double) (hash >>> 11) + 0.5) * 0x1p-53));
    };
  }

  private static int murmur3(int... words) {
    int hash = 0;
    for (int word : words) {
      hash ^= Integer.rotateLeft(word * 0xcc9e2d51, 15) * 0x1b873593;
      hash = Integer.rotateLeft(hash, 13) * 5 + 0xe6546b64;
    }
    hash ^= words.length * Integer.BYTES;
    hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
    hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
    return hash ^ (hash >>> 16);
  }

  private static long splitMix(long state) {
    long mixed = (state ^ (state >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
