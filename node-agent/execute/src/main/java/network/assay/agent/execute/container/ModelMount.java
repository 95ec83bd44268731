package network.assay.agent.execute.container;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.ProgramManifest;

/** Adds the files of a program's base model to a run's inputs. */
public record ModelMount(ProgramManifest program, Store store) {
  /** The base models on this machine. */
  @FunctionalInterface
  public interface Store {
    /**
     * The path of one file of the program's model, with its hash checked. It may have to be
     * downloaded.
     */
    String pathOf(ProgramManifest program, String name) throws IOException;
  }

  /** In place of a content root, each has its SHA-256. */
  public List<InputFile> inputs() {
    return program.model().entrySet().stream()
        .map(file ->
            new InputFile(
                ProgramJob.MODEL + file.getKey(),
                file.getValue().bytes(),
                Bytes32.fromHex("0x" + file.getValue().sha256())))
        .toList();
  }

  public ContainerSpec addTo(ContainerSpec spec) {
    return spec.withFiles(
        Stream.concat(spec.inputs().stream(), inputs().stream()).toList(), spec.outputs());
  }

  public Sandbox.InputSource beside(Sandbox.InputSource others) {
    List<InputFile> own = inputs();
    return new Sandbox.InputSource() {
      @Override
      public InputStream open(InputFile input) throws IOException {
        return others.open(input);
      }

      @Override
      public Optional<String> verified(InputFile input) throws IOException {
        return own.contains(input)
            ? Optional.of(store.pathOf(program, input.path().substring(ProgramJob.MODEL.length())))
            : Optional.empty();
      }
    };
  }
}
