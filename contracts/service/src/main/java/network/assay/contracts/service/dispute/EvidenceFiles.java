package network.assay.contracts.service.dispute;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.BundleChunk;
import network.assay.contracts.wire.EvidencePart;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.PeerMessage;
import network.assay.contracts.wire.SignedStruct;

/** Encodes a job's evidence as a file, and splits the file into parts for transfer. */
public final class EvidenceFiles {
  public static final int PART_BYTES = 256 * 1024;

  /**
   * The maximum number of parts per file. This allows 72 MiB, enough for the largest evidence
   * bundle and all sampled data that a verifier reads.
   */
  public static final int PARTS_MAX = 288;

  /**
   * The maximum number of files that an oracle holds per job: its own evidence, the provider's
   * upload and a proof of fraud.
   */
  public static final int FILES_MAX = 3;

  private EvidenceFiles() {}

  /**
   * Encodes a job's evidence as length-prefixed messages.
   *
   * @param reveals the committee members' signed sample seeds
   * @param openings the provider's sampled data with its proofs
   */
  public static byte[] write(
      byte[] bundle,
      AckCertificate certificate,
      List<SignedStruct> reveals,
      List<OpeningMessage> openings) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      BundleChunk.newBuilder().setData(ByteString.copyFrom(bundle)).build().writeDelimitedTo(out);
      PeerMessage.newBuilder().setCertificate(certificate).build().writeDelimitedTo(out);
      for (SignedStruct reveal : reveals) {
        PeerMessage.newBuilder().setDrawReveal(reveal).build().writeDelimitedTo(out);
      }
      for (OpeningMessage opening : openings) {
        PeerMessage.newBuilder().setOpening(opening).build().writeDelimitedTo(out);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  public static List<EvidencePart> parts(byte[] file) {
    ByteString hash = ByteString.copyFrom(Keccak.hash(file).toArray());
    int count = Math.ceilDiv(file.length, PART_BYTES);
    return IntStream.range(0, count)
        .mapToObj(index ->
            EvidencePart.newBuilder()
                .setFileHash(hash)
                .setIndex(index)
                .setCount(count)
                .setData(
                    ByteString.copyFrom(
                        file,
                        index * PART_BYTES,
                        Math.min(PART_BYTES, file.length - index * PART_BYTES)))
                .build())
        .toList();
  }

  /** Returns a received part, or throws if its count, index, size or hash length is invalid. */
  public static EvidencePart checked(EvidencePart part) {
    if (part.getCount() > PARTS_MAX
        || part.getIndex() < 0
        || part.getIndex() >= part.getCount()
        || part.getData().size() > PART_BYTES
        || part.getFileHash().size() != Bytes32.SIZE) {
      throw new ProtocolException(
          "OUT_OF_RANGE",
          "one of at most "
              + PARTS_MAX
              + " parts of at most "
              + PART_BYTES
              + " bytes, with its file's hash",
          "part "
              + part.getIndex()
              + " of "
              + part.getCount()
              + " with "
              + part.getData().size()
              + " bytes");
    }
    return part;
  }
}
