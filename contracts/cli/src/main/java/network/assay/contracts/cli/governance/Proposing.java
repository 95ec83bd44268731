package network.assay.contracts.cli.governance;

import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.governance.CallText;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.governance.Governor;
import network.assay.contracts.client.governance.Proposal;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options and the steps that all kinds of proposal share. */
final class Proposing {
  @Mixin private NetworkOptions network = new NetworkOptions();
  @Mixin private SignerOptions signer = new SignerOptions();

  @Option(names = "--wait", description = "Wait until the delay has passed, and then execute it.")
  private boolean wait;

  boolean planOnly() {
    return signer.planOnly();
  }

  void run(CommandSpec command, Function<Session, Draft> drafting) throws InterruptedException {
    run(command, false, drafting);
  }

  /**
   * @param now act at once with a role that needs no delay
   */
  void run(CommandSpec command, boolean now, Function<Session, Draft> drafting)
      throws InterruptedException {
    run(command, now, drafting, _ -> {});
  }

  /**
   * @param proposed runs once nothing can refuse the proposal any more, and before its delay
   */
  void run(
      CommandSpec command,
      boolean now,
      Function<Session, Draft> drafting,
      Consumer<Session> proposed)
      throws InterruptedException {
    try (Session session = network.open(command)) {
      Actor actor = new Actor(session, signer);
      if (wait && !actor.sends()) {
        throw session.usage("--wait needs a key, and cannot be used with --safe or --plan.");
      }
      Draft draft = drafting.apply(session);
      actor.result().put("status", "unchanged");
      actor.result().put("changes", draft.changes());
      actor.result().put("warnings", draft.warnings());
      if (draft.calls().isEmpty()) {
        session.text("The network is in this state already. There is nothing to propose.");
        proposed.accept(session);
      } else if (now) {
        actNow(session, actor, draft);
      } else {
        propose(session, actor, draft, proposed);
      }
      session.json(actor.result());
    }
  }

  private static void actNow(Session session, Actor actor, Draft draft)
      throws InterruptedException {
    Address account =
        actor.account().orElseThrow(() -> session.usage("--now needs --key or --safe."));
    ContractCall call = session.governor().immediate(draft, account);
    List<String> descriptions = List.of(new CallText(session.deployment()).of(call));
    show(session, draft, "Without a delay:", descriptions);
    actor.result().put("calls", descriptions);
    actor.submit("execute", "executed", descriptions, call);
  }

  private void propose(Session session, Actor actor, Draft draft, Consumer<Session> proposed)
      throws InterruptedException {
    Governor.Route route = session.governor().route(draft, actor.account());
    Proposal proposal = route.proposal().get();
    show(
        session,
        draft,
        "Proposal %s, with a delay of %s:".formatted(proposal.id(), Units.duration(route.delayS())),
        proposal.descriptions());
    actor.result().putAll(ProposalText.json(proposal));
    actor.result().put("delayS", route.delayS());
    if (proposal.isPending()) {
      session.text("It is proposed already.");
    } else if (actor.submit("propose", "proposed", proposal.descriptions(), route.schedule())) {
      proposal = route.proposal().get();
      actor.result().putAll(ProposalText.json(proposal));
    }
    proposed.accept(session);
    if (wait && proposal.isPending()) {
      actor.execute(proposal, true);
    } else if (!signer.planOnly()) {
      String when =
          proposal.isPending()
              ? "From " + Instant.ofEpochSecond(proposal.readyAtS())
              : "After the delay";
      session.text(when + ", run: " + session.command("governance execute " + proposal.id()));
    }
  }

  private static void show(Session session, Draft draft, String title, List<String> calls) {
    for (Draft.Change change : draft.changes()) {
      session.text("%s: %s -> %s".formatted(change.name(), change.current(), change.proposed()));
    }
    session.text(title + "\n" + ProposalText.calls(calls));
    draft.warnings().forEach(warning -> session.progress("Warning: " + warning));
  }
}
