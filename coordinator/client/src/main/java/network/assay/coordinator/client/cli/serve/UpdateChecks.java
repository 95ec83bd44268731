package network.assay.coordinator.client.cli.serve;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.backup.internal.WalletCipher;
import network.assay.coordinator.client.cli.rent.LastChanges;
import network.assay.coordinator.client.rental.internal.Login;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.VolumeSizes;
import network.assay.coordinator.client.service.internal.Ledger;
import network.assay.coordinator.client.service.internal.Revision;
import network.assay.coordinator.client.service.internal.ServiceApi;

/** Asks a service's running machines whether an update would break it, before any of them stops. */
record UpdateChecks(ServiceSession session, Revision current, Revision next) {
  /** The state of a listening socket in {@code /proc/net/tcp}. */
  private static final String LISTENS = "0A";

  void run(ServiceApi.View view) throws IOException {

    for (Ledger.Entry entry : session.folder.ledger().running()) {
      RentalFile rental = session.client.store().find(entry.name());
      boolean keepsVolume = !rental.volume().isEmpty() && rental.volume().equals(next.volume());
      if (view.machine(rental.orderHash()).path("healthy").asBoolean(false)) {
        Optional<String> failure = failureOfNewTerms(rental);
        failure.ifPresent(why -> refuseOrWarn(rental, why, keepsVolume));
      } else if (changesPortOrPath()) {
        warn(
            rental,
            rental.name() + " is not healthy, so the new port or health path was not tried on it.",
            keepsVolume);
      }
      if (keepsVolume) {

        unmountedData().forEach(warning -> lastChanges().confirm(rental, warning));
        resizeVolume();
        session.say("The service has a volume, so it is down until its next machine is healthy.");
        lastChanges().confirmStop(rental);
      }
    }
  }

  private boolean changesPortOrPath() {
    return next.terms().port() != current.terms().port()
        || !next.terms().health().equals(current.terms().health());
  }

  /** A mistyped name would give the program a new folder, in which a database starts empty. */
  private List<String> unmountedData() {
    Map<String, String> gone = current.savedMounts();
    gone.keySet().removeAll(next.savedMounts().keySet());
    return gone.entrySet().stream()
        .map(mount ->
            "the program will no longer see its files in %s. They stay in the volume, as %s."
                .formatted(mount.getValue(), mount.getKey()))
        .toList();
  }

  private LastChanges lastChanges() {
    return new LastChanges(session.client, session::say);
  }

  /** The last snapshot of the running machine gets the new size too. */
  private void resizeVolume() throws IOException {
    Optional<Long> size = VolumeSizes.wanted(next.job());
    if (size.isEmpty() || size.equals(VolumeSizes.wanted(current.job()))) {
      return;
    }
    try {
      session.client.volume(next.volume()).resize(size.get());
    } catch (ConsumerException e) {
      if (!e.reason().equals("NOT_RUNNING") && !WalletCipher.isUnsupported(e.reason())) {
        throw e;
      }
      session.client.volumeSizes().requireGranted(next.job());
    }
  }

  private Optional<String> failureOfNewTerms(RentalFile rental) {
    int port = next.terms().port();
    if (port != current.terms().port()) {
      return Optional.of("The running machine has no program on port " + port + ".")
          .filter(_ -> isClosed(sockets(rental), port));
    }
    if (next.terms().health().equals(current.terms().health())) {
      return Optional.empty();
    }
    return session
        .api
        .healthFailure(rental, next.terms().health())
        .map(why -> "The running machine fails the new health check: " + why);
  }

  /** Another version of the program may have a path or a port that the running one lacks. */
  private void refuseOrWarn(RentalFile rental, String why, boolean stopsFirst) {
    if (next.hasProgramOf(current)) {
      throw new ConsumerException("INVALID_SERVICE", why + " Nothing was changed.");
    }
    warn(rental, why, stopsFirst);
  }

  private void warn(RentalFile rental, String why, boolean stopsFirst) {
    if (stopsFirst) {
      lastChanges().confirm(rental, why);
    } else {
      session.say("Warning: " + why);
    }
  }

  private String sockets(RentalFile rental) {
    try {
      return Login.run(
          session.client.store().sshConfig(), rental.name(), "cat /proc/net/tcp /proc/net/tcp6");
    } catch (IOException _) {
      return ""; // An owner of a service needs no ssh.
    }
  }

  /** False if the text is no table of sockets, for example an error of ssh. */
  static boolean isClosed(String sockets, int port) {
    Pattern listening = Pattern.compile(":%04X \\w+:0000 %s ".formatted(port, LISTENS));
    return sockets.contains("local_address") && !listening.matcher(sockets).find();
  }
}
