package network.assay.contracts.protocol;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Human-readable names of the built-in models. Jobs and checks use only a model's hash. */
public final class ModelNames {
  /** The chat model that answers questions about Assay on development networks. */
  private static final Bytes32 GUIDE =
      Bytes32.fromHex("0x1656835a955d8fabbeeac42195f78de7c398b923b7a838abb8ccf8706d0f9550");

  private static final SortedMap<String, Bytes32> BY_NAME =
      Collections.unmodifiableSortedMap(
          new TreeMap<>(
              Map.of(
                  "all-MiniLM-L6-v2",
                  Bytes32.fromHex(
                      "0x9e7373845a15baf9628f8b7047a6199630e0feb371f642a6bee67a3e3d3947ba"),
                  "all-MiniLM-L6-v2-fp16",
                  Bytes32.fromHex(
                      "0x8ec88aabb6670e5832209c0e9eb3e98c327defc59eaa62120b1e29e1ab6fe1e6"),
                  "all-MiniLM-L6-v2-bf16",
                  Bytes32.fromHex(
                      "0xb7a58e330f5d9a5df9eeaa7b35f169c75c10a569de8e4b7ec2557e1f9ceed97f"),
                  "assay-guide",
                  GUIDE,
                  "e5-small-v2",
                  Bytes32.fromHex(
                      "0x1a7274ef21b8005f067e959e5958d39ba89872b7f7d46e9d8bf7191a6c1f6a00"))));

  private ModelNames() {}

  public static Optional<Bytes32> find(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  public static Optional<String> of(Bytes32 hash) {
    return BY_NAME.entrySet().stream()
        .filter(each -> each.getValue().equals(hash))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Whether this is the built-in chat model. The other built-in models compute embeddings. */
  public static boolean answers(Bytes32 hash) {
    return hash.equals(GUIDE);
  }

  /** Returns a built-in model's numeric precision, from its name's suffix. The default is fp32. */
  public static String precision(Bytes32 hash) {
    String name = of(hash).orElse("");
    return name.endsWith("-fp16") ? "fp16" : name.endsWith("-bf16") ? "bf16" : "fp32";
  }

  public static SortedSet<String> all() {
    return new TreeSet<>(BY_NAME.keySet());
  }
}
