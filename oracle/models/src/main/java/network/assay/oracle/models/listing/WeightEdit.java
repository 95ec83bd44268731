package network.assay.oracle.models.listing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import network.assay.oracle.models.safetensors.SafeTensors;

/** Makes a checkpoint's weights less precise, and keeps their types and shapes. */
public interface WeightEdit {
  boolean appliesTo(SafeTensors tensors, String name);

  /** Changes one tensor in place. */
  void apply(SafeTensors tensors, String name);

  default boolean changes(Path file) {
    try (SafeTensors tensors = SafeTensors.open(List.of(file))) {
      return tensors.names().stream().anyMatch(name -> appliesTo(tensors, name));
    }
  }

  /** Writes an edited copy of one safetensors file. */
  default void copy(Path source, Path target) throws IOException {
    Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
    target.toFile().setWritable(true);
    try (SafeTensors tensors = SafeTensors.openForWriting(target)) {
      tensors.names().stream()
          .filter(name -> appliesTo(tensors, name))
          .forEach(name -> apply(tensors, name));
    }
  }
}
