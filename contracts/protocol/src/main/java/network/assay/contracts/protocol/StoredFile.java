package network.assay.contracts.protocol;

/**
 * A reference to an encrypted file in a coordinator's object store, including its key. It is
 * encoded as {@code u64 bytes ‖ root 32 ‖ sealedRoot 32 ‖ key 32}.
 *
 * @param bytes the size of the plaintext
 * @param root content root of the plaintext
 * @param sealedRoot content root of the {@link SealedFile}: the object's name in the store
 * @param key the decryption key, which is used only for this file
 */
public record StoredFile(long bytes, Bytes32 root, Bytes32 sealedRoot, Bytes32 key) {
  /** The file size limit, 1 PiB. Thousands of such sizes can be added without overflow. */
  public static final long BYTES_MAX = 1L << 50;

  public StoredFile {
    if (bytes < 0 || bytes > BYTES_MAX) {
      throw new ProtocolException("OUT_OF_RANGE", "at most " + BYTES_MAX + " bytes", bytes);
    }
  }

  static StoredFile read(ByteReader in) {
    return new StoredFile(in.u64(), in.bytes32(), in.bytes32(), in.bytes32());
  }

  void write(Bytes out) {
    out.u64(bytes).raw(root).raw(sealedRoot).raw(key);
  }

  public long sealedBytes() {
    return SealedFile.sealedBytes(bytes);
  }

  @Override
  public String toString() {
    return "StoredFile(" + bytes + " bytes, root " + root + ", in " + sealedRoot + ")";
  }
}
