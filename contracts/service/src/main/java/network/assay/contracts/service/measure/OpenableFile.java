package network.assay.contracts.service.measure;

import java.util.Optional;
import network.assay.contracts.protocol.program.FileRef;

/** A sponsored file on this machine. */
public interface OpenableFile {
  FileRef content();

  /** Empty if the chunk is lost or damaged. */
  Optional<ChunkOpening> open(long chunk);
}
