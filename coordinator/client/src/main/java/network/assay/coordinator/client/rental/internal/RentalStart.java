package network.assay.coordinator.client.rental.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import network.assay.coordinator.client.ConsumerException;

/** Takes an ordered rental to the point where it runs alone. Every step can be repeated. */
public final class RentalStart {
  private static final int LOGINS_MAX = 4;

  /** Long enough for an agent to restart. That time is not billed. */
  private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

  private long answeredNs = System.nanoTime();
  private final RentalClient client;
  private final boolean needsLogin;
  private RentalFile rental;
  private boolean deposited;
  private int failedLogins;

  public RentalStart(RentalClient client, RentalFile rental) {
    this(client, rental, true);
  }

  /** A service's image may have no shell. Its health check shows that its machine works. */
  public static RentalStart ofService(RentalClient client, RentalFile rental) {
    return new RentalStart(client, rental, false);
  }

  /** Whether a provider has caused this failure, which must then end only its own rental. */
  public static boolean isRejection(ConsumerException failure) {
    return Set.of("WRONG_MACHINE", "WRONG_HOST_KEY").contains(failure.reason());
  }

  /** Whether the machine was accepted although no login has shown its size. */
  public boolean isUnchecked() {
    return failedLogins >= LOGINS_MAX;
  }

  private RentalStart(RentalClient client, RentalFile rental, boolean needsLogin) {
    this.needsLogin = needsLogin;
    this.client = client;
    this.rental = rental;
  }

  /** Waits until the machine has been seen and paid for, or the rental has ended. */
  public RentalClient.Status await(Consumer<String> progress) throws IOException {
    return client.follow(
        this::step,
        now -> !now.isStopped() && (rental.unseen() != null || now.state() != RentalState.RUNNING),
        progress);
  }

  /** Does what is possible now. */
  public RentalClient.Status step() throws IOException {
    RentalClient.Status status = client.status(rental);
    MachineSize ordered = rental.unseen();
    if (ordered == null || status.isStopped() || status.endsAtS() == 0) {
      return status;
    }
    try {
      if (!deposited) {
        client.payments().deposit(rental.lasting(rental.signedS()), 0);
        deposited = true;
      }
      if (status.state() != RentalState.UNREACHABLE) {
        answeredNs = System.nanoTime();
      } else if (System.nanoTime() - answeredNs > SILENCE_MAX.toNanos()) {
        throw rejected("Its machine does not answer.");
      }
      return status.state() == RentalState.RUNNING ? inspect(ordered) : status;
    } catch (ConsumerException e) {
      if (e.reason().equals("NOT_RUNNING")) {
        return client.status(rental); // Its command was short.
      }
      throw e;
    }
  }

  private RentalClient.Status inspect(MachineSize ordered) throws IOException {
    FirstLogin login = FirstLogin.to(rental, client.store().sshConfig());
    if (login.size().isEmpty()) {
      return afterFailure(login);
    }
    if (!login.size().get().meets(ordered)) {
      throw rejected(
          "Its machine (%s) is smaller than ordered (%s).".formatted(login.size().get(), ordered));
    }
    return accept();
  }

  private RentalClient.Status accept() throws IOException {
    client.payments().deposit(rental, 0);
    rental = rental.seen();
    client.store().save(rental);
    return client.status(rental);
  }

  /** A device needs some seconds to report that the rental's command has ended. */
  private RentalClient.Status afterFailure(FirstLogin login) throws IOException {
    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(4L * failedLogins));
    RentalClient.Status status = client.status(rental);
    if (++failedLogins >= LOGINS_MAX && status.state() == RentalState.RUNNING) {
      if (!needsLogin) {
        return accept();
      }
      throw rejected("No login worked (%s). The image needs /bin/sh.".formatted(login.output()));
    }
    return status;
  }

  private ConsumerException rejected(String why) {
    client.stop(rental, false);
    return new ConsumerException(
        "WRONG_MACHINE",
        "%s was stopped. %s To avoid its provider, add --not-owner %s."
            .formatted(rental.name(), why, client.provider(rental)));
  }
}
