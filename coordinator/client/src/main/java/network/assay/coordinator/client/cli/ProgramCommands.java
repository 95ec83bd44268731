package network.assay.coordinator.client.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.coordinator.client.program.ProgramRun;
import network.assay.oracle.inference.catalog.ModelRegistration;
import network.assay.oracle.inference.catalog.ProgramCatalog;
import network.assay.oracle.inference.files.CacheFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay programs}. */
@Command(
    name = "programs",
    description = "List, add and run programs: containers whose work the oracles re-run.",
    subcommands = ProgramCommands.Run.class)
final class ProgramCommands {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Command(name = "ls", description = "List the programs, or print one's manifest.")
  void ls(
      @Mixin ClientOptions options,
      @Mixin RpcOptions endpoint,
      @Parameters(arity = "0..1", paramLabel = "NAME", description = "A program's name or id.")
          @Nullable String name) {
    try (RpcEndpoints rpc =
        RpcEndpoints.open(RpcConfig.of(endpoint.rpc(options), options.addressBook().chainId()))) {
      var contracts = new AssayContracts(rpc, options.addressBook());
      if (name != null) {
        ConsumerCommand.print(spec, true, ProgramMarket.find(contracts, name), "");
        return;
      }
      List<ProgramManifest> listed = ProgramCatalog.listed(contracts);
      ConsumerCommand.print(
          spec,
          options.json(),
          listed.stream().map(each -> Map.of("id", each.id().hex(), "manifest", each)).toList(),
          listed.isEmpty()
              ? "No program is listed."
              : listed.stream()
                  .map(each -> each.id().hex() + "  " + each.name())
                  .collect(Collectors.joining("\n")));
    }
  }

  @Command(
      name = "add",
      description =
          "List a program on chain. Pays the registry's deposit and the gas. Safe to repeat.")
  void add(
      @Mixin ClientOptions options,
      @Mixin RpcOptions endpoint,
      @Parameters(paramLabel = "MANIFEST", description = "The program's manifest.") Path file) {
    ProgramManifest program;
    try {
      program = ProgramFiles.read(file);
    } catch (ConfigProblem e) {
      throw new ConsumerException("INVALID_PROGRAM", String.valueOf(e.getMessage()), e);
    }
    String id =
        options
            .registrar(endpoint.rpc(options))
            .withSender((rpc, sender) -> {
              sender.start();
              new ModelRegistration(new AssayContracts(rpc, options.addressBook()), sender)
                  .register(program, ModelCommands.progress(spec));
              return program.id().hex();
            });
    ConsumerCommand.print(
        spec,
        options.json(),
        Map.of("id", id, "name", program.name()),
        "Listed " + program.name() + " as " + id);
  }

  @Command(
      name = "run",
      sortOptions = false,
      description = "Buy units of a program, such as a scene's frames. Run it again to continue.")
  static final class Run extends ProgramBuyer {
    @Parameters(index = "0", paramLabel = "NAME", description = "A program's name or id.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "INPUT", description = "A file or a folder.")
    private Path input = Path.of("");

    @Option(
        names = "--units",
        required = true,
        paramLabel = "FIRST-LAST",
        description = "Such as 1-250. A chain starts at 0.")
    private String range = "";

    @Option(
        names = "--jobs",
        paramLabel = "N",
        description =
            "Split the units over this many jobs, each with its own price. Default: as few as the program allows.")
    private int jobs = 1;

    @Option(
        names = "--into",
        paramLabel = "FOLDER",
        description = "For the results and the receipts. Default: ${DEFAULT-VALUE}.")
    private Path into = Path.of("result");

    @Override
    Map<String, Object> buy(ProgramMarket market) throws IOException {
      ProgramManifest program = market.find(name);
      int[] ends =
          range.matches("\\d{1,6}(-\\d{1,6})?")
              ? Stream.of(range.split("-")).mapToInt(Integer::parseInt).toArray()
              : new int[] {1, 0};
      int count = ends[ends.length - 1] - ends[0] + 1;
      if (count < 1 || jobs < 1 || (ends[0] > 0 && program.job(0, 1).chained())) {
        throw new CommandLine.ParameterException(
            spec.commandLine(),
            "--units needs a range such as 1-250, from 0 for a chain, and --jobs at least 1.");
      }
      SortedMap<String, Path> data = files();
      int each = Math.min(program.unitsMax(), Math.ceilDiv(count, jobs));
      String extension =
          Optional.ofNullable(program.about().get("extension"))
              .filter(text -> text.matches("\\w{1,8}"))
              .orElse("out");
      for (Path unit :
          new ProgramRun(
                  market,
                  new ProgramRun.Work(
                      program,
                      data,
                      ends[0],
                      count,
                      each,
                      agree(market, program, count, each, into)),
                  into,
                  this)
              .run()) {
        Files.copy(
            unit,
            into.resolve(unit.getFileName() + "." + extension),
            StandardCopyOption.REPLACE_EXISTING);
      }
      return Map.of("results", into.toString(), "receipts", into.resolve("receipts").toString());
    }

    private SortedMap<String, Path> files() throws IOException {
      Path real = input.toRealPath();
      SortedMap<String, Path> files = new TreeMap<>();
      if (Files.isDirectory(real)) {
        CacheFiles.list(real).forEach(path -> files.put(path, real.resolve(path)));
      } else {
        files.put(String.valueOf(real.getFileName()), real);
      }
      files
          .values()
          .removeIf(file ->
              options.isPrivate(file) || file.startsWith(into.toAbsolutePath().normalize()));
      return files;
    }
  }
}
