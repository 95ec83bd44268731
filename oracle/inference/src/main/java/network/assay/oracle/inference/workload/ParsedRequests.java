package network.assay.oracle.inference.workload;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;

/**
 * Remembers the parsed form of a request for as long as its caller keeps the body's array. A device
 * prices, answers and checks a request, and tokenises it only once. Thread-safe.
 */
public final class ParsedRequests<T> {
  private record Parsed<T>(byte[] body, int version, T value) {}

  /** The keys are arrays, so they are compared by identity. */
  private final Map<Object, Parsed<T>> known = Collections.synchronizedMap(new WeakHashMap<>());

  /** Calls {@code parser} unless this array was parsed before and has not changed since. */
  public T get(byte[] body, Function<byte[], T> parser) {
    return get(body, 0, parser);
  }

  /** The same for a parser that depends on a rules version. */
  public T get(byte[] body, int version, Function<byte[], T> parser) {
    Parsed<T> parsed = known.get(body);
    if (parsed == null || parsed.version() != version || !Arrays.equals(parsed.body(), body)) {
      parsed = new Parsed<>(body.clone(), version, parser.apply(body));
      known.put(body, parsed);
    }
    return parsed.value();
  }
}
