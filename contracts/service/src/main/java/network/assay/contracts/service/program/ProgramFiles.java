package network.assay.contracts.service.program;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.service.ConfigProblem;

/** Reads the manifests that an operator has chosen. */
public final class ProgramFiles {
  private ProgramFiles() {}

  /** Throws {@link ConfigProblem} with the file's name. */
  public static ProgramManifest read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return ProgramManifest.parse(
          SavedText.decode(in.readNBytes(4 * ProgramManifest.BYTES_MAX), file.toString()).utf8());
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read the program " + file + ": " + e, e);
    } catch (ProtocolException | SavedText.NotTextException e) {
      throw new ConfigProblem(file + ": " + e.getMessage(), e);
    }
  }

  public static Map<Bytes32, ProgramManifest> byId(List<Path> files) {
    return files.stream()
        .map(ProgramFiles::read)
        .distinct()
        .collect(Collectors.toUnmodifiableMap(ProgramManifest::id, manifest -> manifest));
  }
}
