package network.assay.contracts.service.measure;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.StructType;

/**
 * One WebSocket message of an oracle. A device answers each in order, or refuses it with no bytes.
 */
public sealed interface TestMessage {
  /** A chunk with its Merkle path fits. */
  int MESSAGE_BYTES_MAX = ContentRoot.CHUNK_BYTES + 1_024;

  /** The WebSocket close code with which an oracle refuses a device. */
  int REFUSED = 1008;

  byte[] encode();

  static TestMessage decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int kind = in.u8();
    TestMessage test =
        switch (kind) {
          case Echo.KIND -> new Echo(in.bytes32());
          case Download.KIND -> new Download(in.raw(ContentRoot.CHUNK_BYTES));
          case Upload.KIND -> new Upload(in.bytes32());
          case Open.KIND -> new Open(in.u32(), in.u32());
          default -> throw new ProtocolException("OUT_OF_RANGE", "a test from 1 to 4", kind);
        };
    in.end();
    return test;
  }

  /** Asks for a signature, followed by the ids of the device's files. */
  record Echo(Bytes32 nonce) implements TestMessage {
    private static final int KIND = 1;
    private static final StructType TYPE = StructType.of("Echo(address oracle,bytes32 nonce)");

    /** It names the oracle, so that a faulty one cannot connect to the others as the device. */
    public Bytes32 digest(Eip712Domain domain, Address oracle) {
      return domain.digest(Keccak.hash(TYPE.typeHash().toArray(), TYPE.encode(oracle, nonce)));
    }

    @Override
    public byte[] encode() {
      return Bytes.start().u8(KIND).raw(nonce).toArray();
    }
  }

  /** One chunk of a transfer. Only a device that moves all of its bytes can give the answer. */
  sealed interface Chunk extends TestMessage {
    byte[] answer();
  }

  /** Asks for the SHA-256 of random bytes. */
  record Download(byte[] data) implements Chunk {
    private static final int KIND = 2;

    public static Download of(Bytes32 seed) {
      return new Download(expand(seed));
    }

    @Override
    public byte[] answer() {
      try {
        return MessageDigest.getInstance("SHA-256").digest(data);
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("This Java runtime has no SHA-256.", e);
      }
    }

    @Override
    public byte[] encode() {
      return Bytes.start(1 + data.length).u8(KIND).raw(data).toArray();
    }
  }

  /** Asks for the bytes that follow from a seed, which a tunnel cannot compress. */
  record Upload(Bytes32 seed) implements Chunk {
    private static final int KIND = 3;

    @Override
    public byte[] answer() {
      return expand(seed);
    }

    @Override
    public byte[] encode() {
      return Bytes.start().u8(KIND).raw(seed).toArray();
    }
  }

  /** Asks for a {@link ChunkOpening} of a sponsored file. */
  record Open(long file, long chunk) implements TestMessage {
    private static final int KIND = 4;

    @Override
    public byte[] encode() {
      return Bytes.start().u8(KIND).u32(file).u32(chunk).toArray();
    }
  }

  /** The key stream of AES-256-CTR from counter 0. */
  private static byte[] expand(Bytes32 seed) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(
          Cipher.ENCRYPT_MODE,
          new SecretKeySpec(seed.toArray(), "AES"),
          new IvParameterSpec(new byte[16]));
      return cipher.doFinal(new byte[ContentRoot.CHUNK_BYTES]);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime has no AES.", e);
    }
  }
}
