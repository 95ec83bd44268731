package network.assay.oracle.tools.storage;

import static network.assay.contracts.support.AtomicWriter.Option.FLUSH_FILE;
import static network.assay.contracts.support.AtomicWriter.Option.NEVER_REPLACE;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.support.AtomicWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay storage fetch}. */
@Command(
    name = "fetch",
    description = {
      "Fetch one of your files from its holders, and check it against its root on chain.",
      "Run it again to continue after an interruption."
    })
final class FetchCommand implements Runnable {
  private static final int TRIES = 3;

  @Parameters(
      index = "0",
      paramLabel = "ID",
      description = "The file's number, from assay storage ls.")
  private long id;

  @Parameters(index = "1", paramLabel = "FILE", description = "Where to write it.")
  private Path target = Path.of("");

  @Mixin private WalletOptions wallet = new WalletOptions();

  record Fetched(long id, Bytes32 root, long bytes, String file) {}

  @Override
  public void run() {
    if (Files.exists(target)) {
      throw new ConfigProblem(target + " exists and is not overwritten. Name a new file.");
    }
    NetworkDescription network = wallet.requireDescription();
    FileRef content = wallet.read(chain -> fetch(network, chain));
    wallet.print(
        new WalletOptions.Result(
            new Fetched(id, content.root(), content.bytes(), target.toString()),
            "Wrote %s: %,d bytes that match the root on chain."
                .formatted(target, content.bytes())));
  }

  private FileRef fetch(NetworkDescription network, Chain chain) {
    SponsoredFile file = own(chain);
    FileCopy copy = new FileCopy(beside(".chunks"), file.content());
    try (RelayClient relay = new RelayClient(network, chain, wallet.signer())) {
      Files.createDirectories(Objects.requireNonNull(copy.path().getParent()));
      download(relay, file, copy);
      AtomicWriter.with(FLUSH_FILE, NEVER_REPLACE)
          .writeThrough(beside(".part"), target, draft -> extract(file, copy, draft));
      Files.delete(copy.path());
      return file.content();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private void extract(SponsoredFile file, FileCopy copy, Path draft) throws IOException {
    try (OutputStream out = Files.newOutputStream(draft)) {
      copy.extract(
          out, new PercentProgress("Writing " + target, file.chunks(), wallet::progress)::reached);
    }
  }

  private SponsoredFile own(Chain chain) {
    Address account = wallet.signer().address();
    SponsoredFile file =
        StorageCommand.filesOf(chain, account).stream()
            .filter(each -> each.id() == id)
            .findFirst()
            .orElseThrow(() ->
                new ConfigProblem(
                    "%s sponsors no file %d. See assay storage ls.".formatted(account, id)));
    if (chain.nowS() >= file.untilS()) {
      throw new ConfigProblem(
          "The sponsorship ended at %s, and its holders have deleted the file."
              .formatted(Instant.ofEpochSecond(file.untilS())));
    }
    return file;
  }

  /** The oracles ask other holders in each retry. */
  private void download(RelayClient relay, SponsoredFile file, FileCopy copy) throws IOException {
    var percent = new PercentProgress("Fetching file " + id, file.chunks(), wallet::progress);
    int failures = 0;
    for (long next = copy.firstMissing(); next < file.chunks(); percent.reached(next)) {
      try {
        next = relay.download(file, copy, next);
        failures = 0;
      } catch (IOException e) {
        if (++failures == TRIES) {
          throw e;
        }
      }
    }
  }

  private Path beside(String suffix) {
    return Path.of(target.toAbsolutePath() + ".assay-" + id + suffix);
  }
}
