package network.assay.contracts.service;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import org.xipki.pkcs11.wrapper.AttributeVector;
import org.xipki.pkcs11.wrapper.Mechanism;
import org.xipki.pkcs11.wrapper.PKCS11Constants;
import org.xipki.pkcs11.wrapper.PKCS11Module;
import org.xipki.pkcs11.wrapper.PKCS11Token;
import org.xipki.pkcs11.wrapper.Slot;
import org.xipki.pkcs11.wrapper.StaticLogger;
import org.xipki.pkcs11.wrapper.TokenException;

/**
 * A secp256k1 key in a hardware security module (HSM), used through PKCS#11 2.40 ({@code
 * CKM_ECDSA}). Signatures are converted to Ethereum's form: low s, and v found by recovery.
 */
public final class HsmKey implements EcdsaSigner {
  /**
   * The location of an HSM key, as an operator writes it in a key file instead of the key.
   *
   * @param pkcs11 the path of the vendor's library
   * @param token the token's label
   * @param key the private key's label
   */
  public record Place(String pkcs11, String token, String key) {}

  private static final int SIGNATURE_BYTES = 64;

  static {
    // Install our logger first, because the PKCS#11 wrapper logs as soon as it opens a library.
    StaticLogger.setLogger(new HsmLog());
  }

  /**
   * The loaded libraries, by path. PKCS#11 lets a process initialise a library only once, and log
   * in to a token only once.
   */
  private static final Map<String, PKCS11Module> MODULES = new ConcurrentHashMap<>();

  private static final Map<String, PKCS11Token> TOKENS = new ConcurrentHashMap<>();

  private final PKCS11Token token;
  private final Place at;
  private final Address address;
  private volatile long handle;

  private HsmKey(PKCS11Token token, Place at) throws TokenException {
    this.token = token;
    this.at = at;
    this.handle = findHandle(token, at);
    this.address = find();
  }

  /**
   * Logs in and finds the key.
   *
   * @throws ConfigProblem if the library, token or key is missing, the PIN is wrong, or the key is
   *     not a secp256k1 key
   */
  public static HsmKey open(Place at, String pin) {
    try {
      return new HsmKey(token(at, pin), at);
    } catch (TokenException | IOException e) {
      throw new ConfigProblem(
          "Cannot use the token %s through %s: %s"
              .formatted(at.token(), at.pkcs11(), e.getMessage()),
          e);
    }
  }

  private static long findHandle(PKCS11Token token, Place at) throws TokenException {
    AttributeVector wanted =
        new AttributeVector().class_(PKCS11Constants.CKO_PRIVATE_KEY).label(at.key());
    long[] found = token.findObjects(wanted, 2);
    if (found.length != 1) {
      throw new ConfigProblem(
          "Expected one private key labelled %s in the token %s, but found %s."
              .formatted(at.key(), at.token(), found.length == 0 ? "none" : "several"));
    }
    return found[0];
  }

  private static synchronized PKCS11Token token(Place at, String pin)
      throws TokenException, IOException {
    String name = at.pkcs11() + " " + at.token();
    PKCS11Token open = TOKENS.get(name);
    if (open == null) {
      PKCS11Module module = MODULES.get(at.pkcs11());
      if (module == null) {
        module = PKCS11Module.getInstance(at.pkcs11());
        module.initialize();
        MODULES.put(at.pkcs11(), module);
      }
      open = new PKCS11Token(slot(module, at).getToken(), true, pin.toCharArray());
      TOKENS.put(name, open);
    }
    return open;
  }

  private static Slot slot(PKCS11Module module, Place at) throws TokenException {
    for (Slot slot : module.getSlotList(true)) {
      if (slot.getToken().getTokenInfo().getLabel().strip().equals(at.token())) {
        return slot;
      }
    }
    throw new ConfigProblem("No token is labelled " + at.token() + ". Check the label.");
  }

  /**
   * Finds the key's address without reading its public key. Each of two test signatures recovers to
   * two candidate addresses, and only the key's address appears for both.
   */
  private Address find() throws TokenException {
    Set<Address> signers = signers(Keccak.hashUtf8("who signs this?"));
    signers.retainAll(signers(Keccak.hashUtf8("and this?")));
    if (signers.size() != 1) {
      throw new ConfigProblem("The hardware key is not a secp256k1 key.");
    }
    return signers.iterator().next();
  }

  private Set<Address> signers(Bytes32 digest) throws TokenException {
    return candidates(digest).stream()
        .flatMap(signature -> Secp256k1.recover(digest, signature).stream())
        .collect(Collectors.toSet());
  }

  private byte[] signRaw(Bytes32 digest) throws TokenException {
    Mechanism ecdsa = new Mechanism(PKCS11Constants.CKM_ECDSA);
    try {
      return token.sign(ecdsa, handle, digest.toArray());
    } catch (TokenException e) {
      // The wrapper logs in again after a lost session, which invalidates the key's handle.
      handle = findHandle(token, at);
      return token.sign(ecdsa, handle, digest.toArray());
    }
  }

  private List<Signature> candidates(Bytes32 digest) throws TokenException {
    byte[] got = signRaw(digest);
    if (got.length != SIGNATURE_BYTES) {
      throw new TokenException("expected a signature of 64 bytes, got " + got.length);
    }
    BigInteger r = new BigInteger(1, got, 0, 32);
    BigInteger s = new BigInteger(1, got, 32, 32);
    BigInteger low = s.min(Secp256k1.ORDER.subtract(s));
    return IntStream.of(27, 28).mapToObj(v -> Signature.of(r, low, v)).toList();
  }

  @Override
  public Address address() {
    return address;
  }

  /** Throws {@link IllegalStateException} if the HSM refuses to sign or is unavailable. */
  @Override
  public Signature sign(Bytes32 digest) {
    try {
      Optional<Signature> ours =
          candidates(digest).stream()
              .filter(one -> Secp256k1.recover(digest, one).equals(Optional.of(address)))
              .findFirst();
      return ours.orElseThrow(() ->
          new IllegalStateException("the hardware's signature does not recover to " + address));
    } catch (TokenException | ConfigProblem e) {
      throw new IllegalStateException("the hardware that holds the key refused: " + e, e);
    }
  }

  @Override
  public String toString() {
    return "HsmKey(" + address + ")";
  }
}
