package network.assay.contracts.protocol.program;

import java.io.IOException;
import java.io.InputStream;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.FilePackage;

/** One unit to re-run, with its inputs by path. */
public record UnitTask(ProgramJob job, int unit, SortedMap<String, FileRef> files) {
  /** Where a task's files come from. */
  public interface Source {
    InputStream open(FileRef file) throws IOException;
  }

  public static UnitTask of(UnitIndex index, FilePackage.Input input, int unit) {
    SortedMap<String, FileRef> files = new TreeMap<>();
    input.files().forEach((path, content) -> files.put(path, FileRef.of(content)));
    input.stored().forEach((path, file) -> files.put(path, FileRef.of(file)));
    files.putAll(index.rerunInputs(unit));
    return new UnitTask(index.job(), unit, files);
  }
}
