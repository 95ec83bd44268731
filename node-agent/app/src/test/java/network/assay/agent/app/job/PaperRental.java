package network.assay.agent.app.job;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.RentalStorage;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;

/** A machine that runs until it is ended, and its coordinator. It records what happens. */
final class PaperRental extends PaperSandbox implements RentalLink, RentalStorage, Sandbox.Shell {
  final List<String> events = new CopyOnWriteArrayList<>();

  /** Lets the program exit, once it has been told to. */
  volatile boolean mayExit = true;

  volatile boolean unreachable;
  volatile boolean volumeLost;
  volatile boolean storeIsDown;

  volatile Optional<EndReason> reason = Optional.empty();
  private Optional<byte[]> input = Optional.empty();

  PaperRental() {
    super(0);
  }

  static ContainerJob job() {
    return new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            List.of("/bin/work"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("out", 1, 100)),
            List.of(),
            new ContainerJob.Limits(1_000, 64 << 20, 64, 64 << 20, 100, 60_000, 1_024))
        .with(ContainerFeature.VOUCHERS)
        .with(ContainerFeature.FILE_NAMES)
        .with(ContainerFeature.WRITABLE_ROOT)
        .with(ContainerFeature.RENTAL);
  }

  @Override
  public ContainerOutcome run(ContainerSpec spec, InputSource inputs) {
    ran.add(spec);
    Agents.await("its end", () -> reason.isPresent() && mayExit);
    return new ContainerOutcome(
        reason.orElseThrow(),
        OptionalInt.of(137),
        "",
        Counters.unknown(),
        List.of(),
        ContainerOutcome.Log.empty(),
        1);
  }

  @Override
  public void stop(RunId run) {
    reason = Optional.of(EndReason.KILLED);
  }

  @Override
  public void end(RunId run) {
    reason = Optional.of(EndReason.ENDED);
  }

  @Override
  public void forget(RunId run) {
    events.add("erased");
  }

  @Override
  public Optional<RentalStorage> rentals() {
    return Optional.of(this);
  }

  @Override
  public Optional<Shell> shell(RunId run) {
    return Optional.of(this);
  }

  @Override
  public String hostKey() {
    return "key";
  }

  @Override
  public Connection connect() throws IOException {
    throw new IOException("no SSH");
  }

  @Override
  public String snapshots() {
    return "";
  }

  @Override
  public void setNotice(String text) {}

  @Override
  public void keepInput(RunId run, byte[] bytes) {
    input = Optional.of(bytes);
  }

  @Override
  public Optional<byte[]> input(RunId run) {
    return input;
  }

  @Override
  public boolean isUnsaved(RunId run) {
    return !events.contains("saved");
  }

  @Override
  public boolean blocksHost(RunId run) {
    return false;
  }

  @Override
  public Optional<String> save(RunId run, String password, VolumeAccess access, Duration timeout) {
    if (storeIsDown) {
      return Optional.of("The store does not answer.");
    }
    events.add("saved");
    return Optional.empty();
  }

  @Override
  public Orders watch(Optional<String> hostKey, String warning, boolean isEnding)
      throws PortException {
    events.add(hostKey.isPresent() ? "billed" : "unbilled: " + warning);
    LockSupport.parkNanos(20_000_000);
    return saving(warning);
  }

  @Override
  public Waiting waitForRoom() {
    return new Waiting("", true);
  }

  @Override
  public Orders saving(String note) throws PortException {
    if (unreachable) {
      throw PortException.unreachable("timeout", new IOException());
    }
    return new Orders(
        "", List.of(), VolumeAccess.NONE, volumeLost, "", Optional.empty(), Optional.empty());
  }

  @Override
  public void done(String note) {
    events.add("done: " + note);
  }

  @Override
  public void serve(ServiceRoute route, ServedPort port) {}

  @Override
  public void tunnel(String id, Connection server) {}

  @Override
  public void close() {}
}
