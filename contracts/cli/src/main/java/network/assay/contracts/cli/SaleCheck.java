package network.assay.contracts.cli;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.service.network.AuditWait;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.SaleStatus;

/** Says why a model is not on sale, and which role must act. */
final class SaleCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int ANSWER_BYTES_MAX = 1 << 20;
  private static final String OUTAGES =
      "An oracle that is down still counts as a spare, but only with inference.sellDuringOutages in agent.json";

  private SaleCheck() {}

  /** Without a name, a model that is not on sale is only noted, because anyone can list one. */
  static List<CheckResult> run(
      URI coordinator,
      Committee committee,
      Optional<String> name,
      long chainS,
      Optional<String> pause) {
    SaleStatus status;
    try {
      status = ask(coordinator, name);
    } catch (IOException | JsonProblem e) {
      return List.of(
          new CheckResult.Inconclusive(
              "models",
              "%s gave no status (%s). The coordinator's operator must start or upgrade it"
                  .formatted(coordinator, NetworkDescription.printable("" + e.getMessage()))));
    }
    List<CheckResult> results = new ArrayList<>();
    results.add(
        ClockCheck.againstCoordinator(Instant.now().getEpochSecond(), status.clockS(), chainS));
    results.addAll(OutdatedNodes.check(status, committee));
    results.addAll(overdueAudits(status, committee));
    if (!status.models().isEmpty()) {
      results.add(answeringOracles(status, committee));
    } else {
      results.add(
          missing(
              name.map(each -> "model " + each).orElse("models"),
              name.isPresent(),
              "it is not listed. The protocol team must run assay models add, and then assay governance propose list-model"));
    }
    for (SaleStatus.ModelStatus model : status.models()) {
      String check = "model " + NetworkDescription.printable(model.name());
      results.add(
          pause
              .or(() ->
                  obstacle(model, status.answering(), committee)
                      .filter(_ -> model.wakeS().isEmpty()))
              .map(cause -> missing(check, name.isPresent(), cause))
              .orElseGet(() -> new CheckResult.Accepted(check, onSale(model))));
      missingSpare(model, committee).ifPresent(results::add);
      if (model.checkpoint().orElse(false) && !model.auditors().isEmpty()) {
        results.add(precision(model, committee));
      }
    }
    return results;
  }

  /** The chain shows that pay is overdue, but only the oracles know why. */
  static List<CheckResult> overdueAudits(SaleStatus status, Committee committee) {
    List<CheckResult> results = new ArrayList<>();
    for (AuditWait wait : AuditWait.values()) {
      List<Bytes32> pins =
          status.overdueWaits().orElse(Map.of()).getOrDefault(wait.name(), List.of());
      List<Address> waiting = new ArrayList<>(committee.keys());
      waiting.removeAll(others(committee, pins));
      if (!waiting.isEmpty()) {
        results.add(
            overdueAudit(wait, "the oracles %s wait for %s".formatted(waiting, wait.subject)));
      }
    }
    return results;
  }

  /** A provider can cause the other waits, and must not make everybody's doctor fail. */
  private static CheckResult overdueAudit(AuditWait wait, String found) {
    return wait == AuditWait.ENGINE || wait == AuditWait.CHAIN
        ? new CheckResult.Rejected(
            "overdue audits",
            found,
            "a repair by their operators. The provider is not at fault, so refund nothing")
        : new CheckResult.Noted("overdue audits", found);
  }

  /** Counts by the committee on chain, of which a coordinator may know only a part. */
  private static CheckResult precision(SaleStatus.ModelStatus model, Committee committee) {
    String check = "precision of " + NetworkDescription.printable(model.name());
    if (model.drawsPenalties().isEmpty()) {
      return new CheckResult.Noted(
          check,
          "unknown, because the coordinator runs release 0.5.0 or older. Its operator must update it");
    }
    List<Address> lacking = others(committee, model.drawsPenalties().get());
    int drawing = committee.n() - lacking.size();
    if (drawing >= committee.quorum()) {
      return new CheckResult.Accepted(
          check, "enforced by %d of %d oracles".formatted(drawing, committee.n()));
    }
    return new CheckResult.Noted(
        check,
        ("not enforced: only %d of the %d required oracles penalise less precise answers at the tier full."
                + " The oracle operators of %s must run a release after 0.5.0, and audit this model with a reference server")
            .formatted(drawing, committee.quorum(), lacking));
  }

  private static String onSale(SaleStatus.ModelStatus model) {
    return model
        .wakeS()
        .map(seconds ->
            "on sale, but asleep. A request through assay proxy wakes it, which last took %d s"
                .formatted(seconds))
        .orElse(
            model.sealedOnly().orElse(false)
                ? "on sale, but only through assay proxy --sealed"
                : "on sale");
  }

  /** For a model without an offer, {@link #whyNoOffer} says this. */
  private static Optional<CheckResult> missingSpare(
      SaleStatus.ModelStatus model, Committee committee) {
    List<Address> lacking = others(committee, model.auditors());
    int auditors = committee.n() - lacking.size();
    if ((model.offer() == SaleStatus.OfferState.NONE && model.wakeS().isEmpty())
        || lacking.isEmpty()
        || auditors > committee.quorum()) {
      return Optional.empty();
    }
    return Optional.of(
        new CheckResult.Noted(
            "spare oracle for " + NetworkDescription.printable(model.name()),
            ("only %d oracles have the model. With fewer than %d, agents with inference.spareOracles 1 stop selling it. %s. A provider that continues takes the risk in"
                    + " docs/trust/THREATS.md#remaining-attacks-on-inference. %s")
                .formatted(
                    auditors,
                    committee.quorum() + 1,
                    OUTAGES,
                    oracleRemedy(lacking, model.checkpoint().orElse(false)))));
  }

  /** The chain shows which keys may sign, but only a call shows which nodes are running. */
  private static CheckResult answeringOracles(SaleStatus status, Committee committee) {
    String check = "answering oracles";
    List<Address> silent = others(committee, status.answering());
    int answering = committee.n() - silent.size();
    String found = "%d of %d answer the coordinator".formatted(answering, committee.n());
    if (silent.isEmpty()) {
      return new CheckResult.Accepted(check, found);
    }
    String named = found + ", but not " + silent;
    return answering >= committee.quorum()
        ? new CheckResult.Noted(check, named + ". Their operators must check assay oracle status")
        : new CheckResult.Rejected(check, named, "a quorum of " + committee.quorum());
  }

  private static CheckResult missing(String check, boolean required, String cause) {
    return required
        ? new CheckResult.Rejected(check, "no offer (" + cause + ")", "an offer")
        : new CheckResult.Noted(check, "not on sale: " + cause);
  }

  private static SaleStatus ask(URI coordinator, Optional<String> name) throws IOException {
    String query =
        name.map(each -> "?model=" + URLEncoder.encode(each, StandardCharsets.UTF_8)).orElse("");
    try (BoundedHttp http = new BoundedHttp(TIMEOUT, ANSWER_BYTES_MAX)) {
      BoundedHttp.Answer answer = http.get(coordinator.resolve(SaleStatus.PATH + query));
      if (!answer.isOk()) {
        throw new IOException("HTTP " + answer.status());
      }
      return Json.read(answer.body().toArray(), SaleStatus.class, "the status");
    }
  }

  private static Optional<String> obstacle(
      SaleStatus.ModelStatus model, List<Bytes32> answering, Committee committee) {
    return Optional.ofNullable(
        switch (model.offer()) {
          case ON_SALE -> null;
          case NONE -> whyNoOffer(model, answering, committee);
          case PROVIDER_BARRED ->
              "its provider is suspended, unbonded, in debt or paying another coordinator. The provider must check assay agent status";
          case EXPIRED ->
              "its offer has expired. The provider must check its clock and RPC endpoint";
          case PAUSED ->
              "its offer is paused after a failed check. The provider must run assay agent qualify";
          case NO_TOKENIZER ->
              "the coordinator has not loaded its tokenizer. If that lasts, the coordinator's operator must read the cause in its log";
          case REDUCED_ONLY ->
              "only the reduced tier is offered. The consumer must ask for that tier, or a provider must serve full weights";
        });
  }

  /** An agent offers a model only once a quorum and its spare oracles have loaded it. */
  private static String whyNoOffer(
      SaleStatus.ModelStatus model, List<Bytes32> answering, Committee committee) {
    int spare = committee.n() - committee.quorum();
    List<Address> silent = others(committee, answering);
    if (silent.size() > spare) {
      return "the coordinator does not reach the oracles %s. Their operators must start them, or the protocol team must correct their addresses in the network's description. assay doctor --config names stale ones in the coordinator's file"
          .formatted(silent);
    }
    List<Address> lacking = others(committee, model.auditors());
    if (model.sealedOnly().orElse(false)) {
      return lacking.isEmpty()
          ? "it is sold sealed only, and no TEE that the oracles' policy accepts offers it. A provider must follow docs/provide/confidential.md"
          : "it is sold sealed only. The oracle operators of %s must opt in: add %s to inference.models, and set attestation.policyFile"
              .formatted(lacking, model.id());
    }
    boolean checkpoint = model.checkpoint().orElse(false);
    if (lacking.size() > spare) {
      return "only %d of the %d required oracles %s. %s"
          .formatted(
              committee.n() - lacking.size(),
              committee.quorum(),
              checkpoint ? "audit this checkpoint" : "have loaded it",
              oracleRemedy(lacking, checkpoint));
    }
    if (lacking.size() == spare && spare > 0) {
      return ("exactly %d oracles have it, but agents wait for %d, because assay agent init sets inference.spareOracles to 1. %s. %s."
              + " A provider can instead set inference.spareOracles to 0, at the risk in docs/trust/THREATS.md#remaining-attacks-on-inference. If no agent is waiting, %s")
          .formatted(
              committee.quorum(),
              committee.quorum() + 1,
              oracleRemedy(lacking, checkpoint),
              OUTAGES,
              noDevice(checkpoint));
    }
    return noDevice(checkpoint);
  }

  /** An oracle also stops listing a model while its engine fails its test. */
  private static String oracleRemedy(List<Address> lacking, boolean checkpoint) {
    return checkpoint
        ? "The oracle operators of %s must attach their own vLLM in inference.vllm, or restart it if that engine is down; assay oracle status says what it lacks"
            .formatted(lacking)
        : "The oracle operators of %s must check assay oracle status and inference.models: the model is not loaded, or its engine is down"
            .formatted(lacking);
  }

  private static String noDevice(boolean checkpoint) {
    String causes =
        "An agent may lack ETH, or have a stale oracle address, which assay doctor --config agent.json names. A provider's GPU may be in use by a rental, or by another model, which typically keeps it for ten minutes after its last sale.";
    return checkpoint
        ? "no device offers this checkpoint. "
            + causes
            + " Otherwise a provider must start vLLM with --enable-scale-out, and run assay agent init --model --vllm; assay agent status says what a running agent waits for"
        : "no device offers it yet. "
            + causes
            + " A running agent may also still be loading it, which assay agent status shows. Otherwise a provider must add it to inference.models in its agent.json and restart, or a new one run assay agent init --model. In a team's folder, run assay network sell MODEL";
  }

  private static List<Address> others(Committee committee, List<Bytes32> pins) {
    return committee.keys().stream()
        .filter(key -> !pins.contains(committee.pins().get(committee.indexOf(key))))
        .toList();
  }
}
