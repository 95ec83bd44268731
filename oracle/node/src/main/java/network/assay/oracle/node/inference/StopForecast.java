package network.assay.oracle.node.inference;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.wire.AuditedModels;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.AuditContext;

/** Derives one {@link StopCost} from what the other members announce now. */
final class StopForecast {
  private final AuditContext context;
  private final Committee committee;
  private final Queue<AuditedModels> answers = new ConcurrentLinkedQueue<>();
  private final Set<Address> down = new ConcurrentSkipListSet<>();

  /** Up to release 0.5.0, an oracle does not tell its peers which models it has. */
  private final Set<Address> unknown = new ConcurrentSkipListSet<>();

  /** Waits for {@code announcements}, which asks another member and may throw. */
  StopForecast(AuditContext context, Function<Address, AuditedModels> announcements) {
    this.context = context;
    this.committee = context.chain().committee(context.chain().currentEpoch());
    try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
      committee.keys().stream()
          .filter(member -> !member.equals(context.key().address()))
          .filter(member -> !context.chain().removedKeys().contains(member))
          .forEach(member -> calls.execute(() -> ask(member, announcements)));
    }
  }

  private void ask(Address member, Function<Address, AuditedModels> announcements) {
    try {
      answers.add(announcements.apply(member));
    } catch (RuntimeException e) {
      boolean isUp = Status.fromThrowable(e).getCode() == Status.Code.UNIMPLEMENTED;
      (isUp ? unknown : down).add(member);
    }
  }

  /** {@code windows} is how many may still need this oracle's report. */
  StopCost cost(long windows) {
    List<Bytes32> models = context.auditors().loaded().stream().filter(this::isOnSale).toList();
    List<String> costs = new ArrayList<>();
    down.forEach(member -> costs.add("Oracle " + member + " is already down or unreachable."));
    unknown.forEach(member ->
        costs.add("Oracle " + member + " does not state its models. This assumes it has them."));
    models.stream().map(this::sales).sorted().forEach(costs::add);
    if (windows > 0) {
      costs.add(pay(windows));
    }
    return new StopCost(models.stream().anyMatch(this::losesQuorum), costs);
  }

  private boolean isOnSale(Bytes32 model) {
    return context.isSeated(committee.epoch())
        && context.auditors().findWorking(model).isPresent()
        && certifiers(model) + (context.market().hasGas() ? 1 : 0) >= committee.quorum();
  }

  private boolean losesQuorum(Bytes32 model) {
    return certifiers(model) < committee.quorum();
  }

  private long certifiers(Bytes32 model) {
    return unknown.size() + listing(model).filter(each -> !each.getOutOfGas()).count();
  }

  private Stream<AuditedModels> listing(Bytes32 model) {
    return answers.stream().filter(each -> each.getModelsList().contains(Wire.bytes(model)));
  }

  private String sales(Bytes32 model) {
    String name = context.auditors().name(model);
    if (losesQuorum(model)) {
      return "All sales of %s stop: %d other oracles have the model and gas, and %d are needed."
          .formatted(name, certifiers(model), committee.quorum());
    }
    long spares = unknown.size() + listing(model).count() - committee.quorum();
    return ("Sales of %s go on, except at providers with spareOracles above %d and without"
            + " sellDuringOutages. An agent that release 0.5.0 set up has only spareOracles 1.")
        .formatted(name, spares);
  }

  private String pay(long windows) {
    String delay =
        answers.size() + unknown.size() < committee.quorum()
            ? "until a quorum is back"
            : "about " + Math.ceilDiv(context.market().params().voteS(), 60) + " min longer";
    return "The pay of up to %d windows that this oracle certified waits %s, and so does their"
            .formatted(windows, delay)
        + " providers' later pay.";
  }
}
