package network.assay.testchain.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.acceptance.MoneyAudit;
import network.assay.testchain.acceptance.StoryChain;
import network.assay.testchain.acceptance.guides.Guide;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetLayout;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.fixtures.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/**
 * Runs the backup and restore commands of docs/operate/maintenance.md on a network with real jobs.
 */
@Tag("integration")
@Tag("deep")
class BackupTest {
  private Guide guide;
  private Shell shell;
  private Devnet devnet;
  private DevnetLayout layout;
  private List<Long> noncesAtBackup;

  @Test
  @Timeout(3_600)
  void restoredServicesLoseNoJobAndNoStake(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    guide = new Guide("operate/maintenance");
    shell = new Shell(folder);
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    try (Devnet network = Devnet.prepare(StoryChain.kind(), folder, Buyer.PROVIDERS, progress);
        Buyer buyer = new Buyer(network)) {
      devnet = network;
      layout = network.layout();
      Buyer.useLongWindows(devnet);
      devnet.startRoles(true);
      buyer.awaitOffer();
      MoneyAudit audit = new MoneyAudit(devnet);
      Stakes stakes = Stakes.read(devnet);

      Bytes32 finished = restoreCurrentCopies(buyer);
      restoreOlderCopies(buyer, finished);
      restoreIntoAnotherServer(buyer, finished);

      assertThat(audit.verify())
          .hasSize(buyer.client().orders().size())
          .allSatisfy(job -> assertThat(job.paid).isEqualTo(Buyer.PRICE));
      assertThat(Stakes.read(devnet)).isEqualTo(stakes);
      assertThat(guide.notRun()).isEmpty();
    }
  }

  /** Every service moves to a new disk, with one job finished and one in flight. */
  private Bytes32 restoreCurrentCopies(Buyer buyer) throws Exception {
    Bytes32 finished = buyer.buy();
    Bytes32 inFlight = buyer.startJob();
    devnet.stopRoles();
    noncesAtBackup = oracles().mapToObj(this::nonce).toList();
    List<Path> folders = new ArrayList<>(List.of(layout.coordinator(), agent()));
    oracles().mapToObj(layout::oracle).forEach(folders::add);
    for (Path folder : folders) {
      run(folder, "Back up a " + kind(folder), "--stopped");
      restore(folder);
    }
    devnet.startRoles(true);
    buyer.awaitResult(inFlight);
    buyer.awaitResult(finished);
    return finished;
  }

  /** The same copies again, after the keys have signed more. They still list a job as running. */
  private void restoreOlderCopies(Buyer buyer, Bytes32 inBackup) throws Exception {
    Bytes32 notInBackup = buyer.buy();
    while (outdatedOracle().isEmpty()) {
      buyer.buy(); // Oracles take turns to send reports.
    }
    int reporter = outdatedOracle().orElseThrow();
    devnet.stopRoles();
    for (Path folder : List.of(layout.coordinator(), agent(), layout.oracle(reporter))) {
      restore(folder);
    }
    refusesToStart(layout.oracleConfig(reporter));

    // In this process the oracle starts without that check, like one that has sent no transaction.
    devnet.startRoles(true);
    buyer.awaitResult(inBackup);
    until(
        "the recovery of an order that the backup lacks",
        () -> buyer.client().status(notInBackup.hex()).newest().isPaid());
    buyer.buy();
  }

  /** One that sent transactions both before and after its backup, which `up` can then detect. */
  private OptionalInt outdatedOracle() {
    return oracles()
        .filter(i -> noncesAtBackup.get(i) > 0 && nonce(i) > noncesAtBackup.get(i))
        .findFirst();
  }

  private void refusesToStart(Path config) throws Exception {
    var assay = TestJvm.assay("oracle");
    try (Service oracle = Service.start(shell, assay, config, "refused.log")) {
      oracle.awaitOutput("it is an old copy");
      assertThat(oracle.awaitExit()).isNotZero();
    }
  }

  /** A backup of the running coordinator, with a job in flight, goes to an external PostgreSQL. */
  private void restoreIntoAnotherServer(Buyer buyer, Bytes32 finished) throws Exception {
    Path folder = layout.coordinator();
    Bytes32 inFlight = buyer.startJob();
    run(folder, "Back up a coordinator");
    devnet.stopRoles();
    FileSystemUtils.deleteRecursively(folder.resolve("postgres"));
    FileSystemUtils.deleteRecursively(folder.resolve("objects"));
    try (ExternalDatabase server = ExternalDatabase.start(shell.folder().resolve("external"))) {
      server.configure(layout.coordinatorConfig(), "postgres");
      run(folder, "Restore a coordinator");
      devnet.startRoles(true);
      buyer.awaitResult(finished);
      until("the receipt", () -> buyer.client().receipt(inFlight.hex()).isPresent());
      buyer.buy();
      until("the provider's pay", this::isPaidOut);
      devnet.stopRoles();
    }
  }

  private boolean isPaidOut() {
    var settlement = devnet.contracts().settlement();
    var provider = devnet.providerAddress(Buyer.PROVIDER);
    return settlement.pending(provider).isZero() && settlement.claimable(provider).isZero();
  }

  private void restore(Path folder) throws Exception {
    FileSystemUtils.deleteRecursively(folder);
    run(folder, "Restore a " + kind(folder));
  }

  private String kind(Path folder) {
    return folder.equals(layout.coordinator()) ? "coordinator" : "service";
  }

  /** The {@code options} go to each {@code assay} command, as the text around it says. */
  private void run(Path folder, String heading, String... options) throws Exception {
    String program = String.join("' '", TestJvm.assay("coordinator"));
    List<String> lines = new ArrayList<>();
    lines.add("assay() { shift; '%s' \"$@\" %s; }".formatted(program, String.join(" ", options)));
    lines.addAll(guide.take(heading));
    Path backups = Files.createDirectories(shell.folder().resolve("backups"));
    shell
        .with("FOLDER", folder)
        .with("BACKUP", backups.resolve(folder.getFileName()))
        .run("sh", "-euc", String.join("\n", lines));
  }

  private Path agent() {
    return layout.agent(Buyer.PROVIDER);
  }

  private IntStream oracles() {
    return IntStream.range(0, devnet.oracleCount());
  }

  private long nonce(int oracle) {
    var key = KeyFiles.load(layout.oracle(oracle).resolve("oracle.key"), Optional.empty());
    return devnet.rpc().read("a nonce", node -> node.nonceLatest(key.address().hex()));
  }
}
