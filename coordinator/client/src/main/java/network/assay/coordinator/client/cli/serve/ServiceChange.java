package network.assay.coordinator.client.cli.serve;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.admission.ContainerRules;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.cli.rent.MachineRequest;
import network.assay.coordinator.client.cli.rent.RentalCommands;
import network.assay.coordinator.client.cli.rent.VolumeChecks;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalStore;
import network.assay.coordinator.client.service.internal.Definition;
import network.assay.coordinator.client.service.internal.Revision;
import network.assay.coordinator.client.service.internal.ServiceApi;
import network.assay.coordinator.client.service.internal.ServiceFolder;
import network.assay.coordinator.client.service.internal.ServiceKeeper;

/** Checks a command line before anything is paid, and turns it into what the service should be. */
final class ServiceChange {
  private static final long AHEAD_MIN_S = 120;

  private final ServiceSession session;
  private final ServiceFolder folder;
  private final boolean runs;

  ServiceChange(ServiceSession session) throws IOException {
    this.session = session;
    this.folder = session.folder;
    this.runs = folder.exists() && !folder.ledger().hasEnded(folder.definition());
  }

  /**
   * Returns the new definition, whose revision is stored.
   *
   * @param replaces whether the earlier options are forgotten
   */
  Definition prepare(ServiceCommandLine given, boolean replaces, boolean newToken)
      throws IOException, InterruptedException {
    boolean isNew = replaces || !folder.exists();
    ServiceCommandLine line =
        isNew ? given : given.over(folder.definition(), folder.target().arguments());
    ServeOptions options = ServeOptions.parse(line.options());
    Definition settings = settings(line, options);
    session.requireNotRunningElsewhere();
    ServiceApi.View view = session.api.view();
    view.requireNotBlocked();
    Revision revision =
        isNew || given.changesMachines()
            ? build(line, options, newToken)
            : stored(options, newToken);
    if (!revision.volume().isEmpty() && settings.replicas() > 1) {
      throw new ConsumerException(
          "INVALID_SERVICE",
          "Only one machine can write the volume %s. Add --no-volume, or leave out --replicas."
              .formatted(revision.volume()));
    }
    if (runs && revision.runsSameAs(folder.target())) {
      revision = folder.target();
    } else {
      view.requireRoom();
      check(revision, settings);
      if (folder.exists()) {
        new UpdateChecks(session, folder.target(), revision).run(view);
      }
      revision = revision.renewed();
      folder.save(revision);
      session.say(view.limits());
    }
    warnOfLowBudget(settings);
    return settings.running(revision.id());
  }

  private Definition settings(ServiceCommandLine line, ServeOptions options) throws IOException {
    return new Definition(
        folder.exists() ? folder.definition().change() + 1 : 1,
        session.options.coordinator(),
        session.api.wallet(),
        "",
        options.replicas(),
        options.budget(),
        options.machine().paidMax(),
        options.startTimeoutS(),
        options.unhealthyMaxS(),
        false,
        line.settings());
  }

  private Revision stored(ServeOptions options, boolean newToken) throws IOException {
    return newToken ? folder.target().withToken(token(options, true)) : folder.target();
  }

  private Revision build(ServiceCommandLine line, ServeOptions options, boolean newToken)
      throws IOException, InterruptedException {
    String token = token(options, newToken);
    MachineRequest machine =
        options.machine().request(session.options, line.target(), session::say);
    if (!options.wantsNoVolume() && machine.volume().isEmpty()) {
      machine.useVolume(defaultVolume(machine, options));
    }
    if (folder.exists() && folder.target().job().has(ContainerFeature.LOCAL_FOLDERS)) {
      machine.requireLocalFolders();
    }
    ServiceTerms terms = options.terms(folder.name(), token, machine.publishedPorts());
    List<JobRequest> forms = machine.forms(session.client.store().publicKey(), Map.of());
    Revision revision = Revision.of(token, machine.volume(), terms, forms, line.toArguments());
    session.say(size(forms.getFirst().container().orElseThrow().limits()));
    if (revision.aheadS() < AHEAD_MIN_S) {
      throw new ConsumerException(
          "INVALID_SERVICE", "--time must be at least " + AHEAD_MIN_S + "s.");
    }
    if (ContainerRules.fundsAhead(revision.job())
        && revision.aheadS() < 2 * RentalTerms.FUNDED_AHEAD_S) {
      throw new ConsumerException(
          "INVALID_SERVICE",
          "--fund-ahead needs --time 4h or more, because a machine's time is renewed when half is left.");
    }
    return revision;
  }

  /**
   * Empty for none. A running service keeps what it has, because a volume makes its moves slower.
   */
  private String defaultVolume(MachineRequest machine, ServeOptions options) throws IOException {
    String name = RentalStore.defaultVolume(folder.name());
    if (folder.exists() && folder.target().volume().equals(name)) {
      return name;
    }
    if (runs || !machine.declaresLastingData()) {
      return "";
    }
    if (options.replicas() > 1) {
      session.say("Warning: replicas cannot share a volume, so this service gets none.");
      return "";
    }
    if (!session.client.volumeSizes().hasRoomForAnother()) {
      session.say("Warning: the coordinator has no room for a volume, so this service gets none.");
      return "";
    }
    return name;
  }

  private static String size(ContainerJob.Limits limits) {
    return "Each machine has %s, %s and %s. Use --cpu, --memory and --disk to change that."
        .formatted(
            Resource.CPU.format(limits.cpuMillis()),
            Resource.MEMORY.describe(limits.memoryBytes()),
            Resource.DISK.describe(limits.diskBytes()));
  }

  private String token(ServeOptions options, boolean newToken) throws IOException {
    if (options.isPublic() && newToken) {
      throw new ConsumerException(
          "INVALID_SERVICE", "A public service has no token. Add --public=false.");
    }
    if (options.isPublic()) {
      return "";
    }
    String earlier = folder.exists() && !newToken ? folder.target().token() : "";
    return earlier.isEmpty() ? RentalStore.newToken() : earlier;
  }

  private void check(Revision revision, Definition settings) throws IOException {
    revision.terms().domains().forEach(session.api::requireProof);
    if (!revision.volume().isEmpty()) {
      VolumeChecks.requireNoService(session.options.orders(), revision.volume(), folder.name());
      try (RentalClient rentals = RentalCommands.open(session.options)) {
        new VolumeChecks(rentals, settings.coordinator(), revision.volume(), session::say)
            .awaitFree();
      }
      // UpdateChecks changes the size of a volume that is in use.
      if (!runs || !revision.volume().equals(folder.target().volume())) {
        session.client.volumeSizes().requireGranted(revision.job());
      }
    }
    BigInteger perSecond = price(revision, settings);
    BigInteger perHour = perSecond.multiply(BigInteger.valueOf(3_600L * settings.replicas()));
    session.say(
        "It costs about %s/h. Nothing that it computes is verified. Its providers and the coordinator's operator can read its traffic."
            .formatted(Units.dollars(perHour)));
  }

  private BigInteger price(Revision revision, Definition settings) {
    try {
      return ServiceKeeper.price(session.client, session.api, revision, settings.priceMax());
    } catch (ConsumerException e) {
      if (!runs || !e.reason().equals("NO_OFFER")) {
        throw e;
      }
      throw new ConsumerException(
          e.reason(),
          e.getMessage()
              + " An update needs a free machine. To use the service's own, run assay serve stop first.",
          e);
    }
  }

  private void warnOfLowBudget(Definition settings) throws IOException {
    BigInteger signed = folder.ledger().committed();
    if (runs && signed.compareTo(settings.budget()) > 0) {
      session.say(
          "Warning: %s is already spent or signed for, so this budget holds only while assay serve runs."
              .formatted(Units.dollars(signed)));
    }
  }
}
