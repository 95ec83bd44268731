package network.assay.coordinator.client.cluster.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.NodeKeys;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.rental.internal.BackgroundSteps;
import network.assay.coordinator.client.rental.internal.Login;
import network.assay.coordinator.client.rental.internal.MachineTemplate;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.RentalStart;
import network.assay.coordinator.client.rental.internal.RentalStore;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** A cluster's nodes, as rentals at the coordinator. */
final class RentedNodes implements Nodes {
  private static final Set<String> UNKNOWN = Set.of("UNKNOWN_JOB", "NO_RENTAL");

  private final ClusterFolder folder;
  private final ClusterPlan plan;
  private final RentalClient client;
  private final Consumer<String> say;
  private final Map<String, RentalStart> starts = new HashMap<>();
  private final BackgroundSteps<RentalClient.Status> steps = new BackgroundSteps<>();
  private final BackgroundSteps<Set<String>> checks = new BackgroundSteps<>();

  RentedNodes(ClusterFolder folder, RentalClient client, Consumer<String> say) throws IOException {
    this.folder = folder;
    this.plan = folder.plan();
    this.client = client;
    this.say = say;
  }

  @Override
  public Optional<Observation> observe(String name) throws IOException {
    try {
      RentalFile rental = client.store().find(name);
      RentalClient.Status status = status(rental);
      JsonNode view = status.endsAtS() > 0 ? client.view(rental) : MissingNode.getInstance();
      boolean isChecked = rental.unseen() == null;
      // A starting rental advises to resume it, but only its whole cluster can be resumed.
      return Optional.of(
          new Observation(
              isChecked ? status : status.withoutWarnings(),
              view.path("startedAtS").asLong(0),
              rental.seconds(),
              Math.min(RentalTerms.TIME_MAX_S, view.path("timeMaxS").asLong(0)),
              isChecked));
    } catch (ConsumerException e) {
      if (UNKNOWN.contains(e.reason())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** One provider's forged host key must not hide the other nodes. */
  private RentalClient.Status status(RentalFile rental) throws IOException {
    try {
      return client.status(rental);
    } catch (ConsumerException e) {
      if (!RentalStart.isRejection(e)) {
        throw e;
      }
      say.accept(e.getMessage());
      client.stop(rental, false);
      return client.status(rental);
    }
  }

  @Override
  public Optional<String> advance(String name) throws IOException {
    RentalFile rental = client.store().find(name);
    RentalStart start = starts.computeIfAbsent(name, _ -> new RentalStart(client, rental));
    try {
      Optional<RentalClient.Status> _ = steps.poll(name, start::step, Duration.ZERO);
      return Optional.empty();
    } catch (ConsumerException e) {
      if (!RentalStart.isRejection(e)) {
        throw e;
      }
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Set<String> reached(Member first, List<Member> waiting) throws IOException {
    return checks.poll(first.rental(), () -> check(first, waiting), Duration.ZERO).orElse(Set.of());
  }

  private Set<String> check(Member first, List<Member> waiting) throws IOException {
    String script = NodeScripts.check(plan.program(), waiting);
    List<String> lines =
        Login.run(client.store().sshConfig(), first.rental(), script).lines().toList();
    return waiting.stream()
        .filter(
            each -> lines.contains(NodeScripts.JOINED + " " + ClusterTerms.address(each.rank())))
        .map(Member::rental)
        .collect(Collectors.toSet());
  }

  @Override
  public long chainTimeS() {
    return RelayOffer.ask(client.api(), Address.ZERO).chainTimeS();
  }

  @Override
  public BigInteger balance() {
    return client.balance();
  }

  @Override
  public void sendFiles(int rank) throws IOException {
    MachineTemplate template = folder.template(rank);
    long seconds = template.job().limits().timeS();
    client
        .orders()
        .sendFiles(template.requests(plan.offeredMax(), seconds, OwnerWish.ANY, "").getFirst());
  }

  @Override
  public Reserved reserve(Order order, long signedS) throws IOException {
    NodeKeys keys = folder.authority().issue(order.rank(), client.store().privateKey());
    String token = RentalStore.newToken();
    OwnerWish owners = new OwnerWish(Address.ZERO, order.excluded());
    List<JobRequest> forms =
        template(order, keys).requests(plan.offeredMax(), order.seconds(), owners, token);
    String volume = order.rank() == 0 ? plan.volume() : "";
    RentalClient.Reservation reserved =
        client
            .reserve(forms, token, volume, Math.min(signedS, RentalTerms.TRANCHE_S), say)
            .signedFor(signedS);
    Member member =
        new Member(
            order.rank(),
            reserved.rental().name(),
            reserved.provider(),
            Authority.fingerprint(keys.certificate()),
            System.currentTimeMillis(),
            Member.Phase.STARTING,
            reserved.rental().paidPerSecond(),
            BigInteger.ZERO,
            false);
    return new Reserved() {
      @Override
      public Member member() {
        return member;
      }

      @Override
      public void send() throws IOException {
        client.send(reserved);
      }
    };
  }

  private MachineTemplate template(Order order, NodeKeys keys) throws IOException {
    Authority authority = folder.authority();
    ClusterTerms terms =
        new ClusterTerms(
            order.rank(),
            plan.nodes(),
            authority.certificate(),
            authority.relayCertificate(),
            order.revoked());
    MachineTemplate common = folder.template(order.rank());
    Map<String, String> env = NodeScripts.variables(terms, plan.program(), common.job().gpus());
    // An agent prefers a public variable to one of the setup, but the consumer's own must win.
    ContainerSetup given = ContainerSetup.of(FilePackage.readInput(common.input()));
    env.keySet().removeAll(given.optionsOf(given.name()).env().keySet());
    env.putAll(common.job().env());
    env.putAll(terms.toVariables());
    boolean hasVolume = order.rank() == 0;
    if (!hasVolume) {
      env.remove(RentalTerms.VOLUME);
    }
    return common.with(ContainerFeature.CLUSTER, env).with(setup -> setup.ofNode(keys, hasVolume));
  }

  @Override
  public void extend(String name, long moreS) throws IOException {
    RentalFile _ = client.extend(client.store().find(name), moreS);
  }

  @Override
  public void stop(String name, boolean discardSnapshot) throws IOException {
    try {
      client.stop(client.store().find(name), discardSnapshot);
    } catch (ConsumerException e) {
      if (!UNKNOWN.contains(e.reason())) {
        throw e;
      }
    }
  }
}
