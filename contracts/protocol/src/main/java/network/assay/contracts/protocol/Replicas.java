package network.assay.contracts.protocol;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The part of a job specification that requests replication across several providers. It sets their
 * number, the candidates, and how results are compared; see docs/PROTOCOL.md §18.
 *
 * @param count the number of devices that do the work, each from a different provider
 * @param offers one offer per provider; {@link ReplicaGroup} draws from them
 * @param listedUntilS the chain time until which orders may use this list
 * @param signature the signature of {@link #listText} by the Order's matcher (the coordinator),
 *     which prevents a consumer from choosing the list
 * @param pictures the required similarity of images; if empty, all files must be byte-identical
 */
public record Replicas(
    int count,
    SortedMap<Address, Bytes32> offers,
    long listedUntilS,
    Signature signature,
    Optional<Likeness> pictures) {
  public static final int COUNT_MIN = 2;

  /**
   * The maximum number of replicas, each of which is paid. A consumer that needs more assurance
   * should use another verification grade.
   */
  public static final int COUNT_MAX = 7;

  /**
   * The maximum number of candidate offers. At 114 bytes per offer, a full list leaves half of the
   * specification's size limit for the job.
   */
  public static final int OFFERS_MAX = 64;

  /**
   * The size limit of a result whose images are compared. The provider reveals all files of such a
   * result to the oracles.
   */
  public static final int SHOWN_BYTES_MAX = 1 << 20;

  private static final Set<String> MEMBERS = Set.of("count", "offers", "until", "signature");
  private static final String PICTURES = "pictures";

  /**
   * The structural similarity (SSIM) that images must reach, in thousandths.
   *
   * @param mean the mean over all windows, which noise and blur lower
   * @param worst the mean over the worst 1% of windows, which detects local defects that {@code
   *     mean} misses
   */
  public record Likeness(int mean, int worst) {
    public Likeness {
      require(
          mean >= 0 && mean <= 1_000 && worst >= 0 && worst <= 1_000,
          "pictures",
          "thousandths from 0 to 1000",
          mean + " and " + worst);
    }
  }

  public Replicas {
    offers = Collections.unmodifiableSortedMap(new TreeMap<>(offers));
    require(
        count >= COUNT_MIN && count <= COUNT_MAX, "count", COUNT_MIN + " to " + COUNT_MAX, count);
    require(
        offers.size() >= count && offers.size() <= OFFERS_MAX,
        "offers",
        count + " to " + OFFERS_MAX + " owners",
        offers.size());
    require(listedUntilS > 0, "until", "a time", listedUntilS);
  }

  /** Returns the text that the matcher signs (EIP-191, {@code personal_sign}). */
  public static String listText(SortedMap<Address, Bytes32> offers, long listedUntilS) {
    Bytes list = Bytes.start();
    offers.forEach((provider, offer) -> list.raw(provider).raw(offer));
    return "Assay: replicas are drawn from the %d offers of list %s, until %d"
        .formatted(offers.size(), Keccak.hash(list.toArray()), listedUntilS);
  }

  /** Returns the EIP-191 digest of {@link #listText}. */
  public static Bytes32 listDigest(SortedMap<Address, Bytes32> offers, long listedUntilS) {
    return PersonalMessage.digest(listText(offers, listedUntilS));
  }

  /** Whether the given matcher (the coordinator named in the Order) signed the list of offers. */
  public boolean isListedBy(Address matcher) {
    return Secp256k1.recover(listDigest(offers, listedUntilS), signature)
        .equals(Optional.of(matcher));
  }

  /**
   * Returns the number of replicas that form a strict majority. Replicas that did not respond count
   * towards the total.
   */
  public int majority() {
    return count / 2 + 1;
  }

  private static void require(boolean holds, String member, Object want, Object got) {
    if (!holds) {
      throw new ProtocolException("INVALID_SPEC", "replicas." + member + ": " + want, got);
    }
  }

  /** Parses and validates the untrusted {@code replicas} object of a specification. */
  static Replicas read(JsonNode node) {
    TreeMap<Address, Bytes32> offers = new TreeMap<>();
    for (String name : node.propertyNames()) {
      require(MEMBERS.contains(name) || name.equals(PICTURES), name, MEMBERS, "another member");
    }
    JsonNode list = node.path("offers");
    require(list.isObject() && list.size() <= OFFERS_MAX, "offers", "owners", list.size());
    for (String provider : list.propertyNames()) {
      Address owner = Address.fromHex(provider);
      require(owner.hex().equals(provider), "offers", "an address in small letters", provider);
      offers.put(owner, Bytes32.fromHex(list.path(provider).asString("")));
    }
    return new Replicas(
        (int) number(node, "count", COUNT_MAX),
        offers,
        number(node, "until", (1L << 40) - 1),
        Signature.fromHex(node.path("signature").asString("")),
        node.has(PICTURES) ? Optional.of(likeness(node.path(PICTURES))) : Optional.empty());
  }

  private static Likeness likeness(JsonNode node) {
    require(node.size() == 2, PICTURES, "mean and worst", node.size() + " members");
    return new Likeness((int) number(node, "mean", 1_000), (int) number(node, "worst", 1_000));
  }

  private static long number(JsonNode node, String name, long max) {
    JsonNode value = node.path(name);
    boolean good = value.isIntegralNumber() && value.canConvertToLong();
    require(good && value.longValue() >= 0 && value.longValue() <= max, name, "0 to " + max, value);
    return value.longValue();
  }

  void write(ObjectNode into) {
    into.put("count", count);
    ObjectNode list = into.putObject("offers");
    offers.forEach((provider, offer) -> list.put(provider.hex(), offer.hex()));
    into.put("until", listedUntilS);
    into.put("signature", signature.hex());
    pictures.ifPresent(likeness ->
        into.putObject(PICTURES).put("mean", likeness.mean()).put("worst", likeness.worst()));
  }
}
