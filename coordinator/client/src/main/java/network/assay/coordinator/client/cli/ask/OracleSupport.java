package network.assay.coordinator.client.cli.ask;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.service.network.SaleStatus;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;

/**
 * What a coordinator says about the oracles' support for questions. It proves nothing: a question
 * that gets no answer is refunded anyway.
 *
 * @param modelProblem why 2f+1 oracles cannot answer with the model
 * @param lacksSecondRouter whether fewer than 2f+1 of them can answer it on the second router
 * @param unchecked why a part of this is unknown
 */
record OracleSupport(
    Optional<String> modelProblem, boolean lacksSecondRouter, Optional<String> unchecked) {
  static OracleSupport ask(Optional<URI> coordinator, AssayContracts contracts, Bytes32 model) {
    if (coordinator.isEmpty()) {
      return unknown("Give --coordinator or --network for that.");
    }
    SaleStatus status;
    try (CoordinatorApi api = new CoordinatorApi(coordinator.get())) {
      String json = api.get(SaleStatus.PATH + "?model=" + model.hex()).toString();
      status = Json.read(json, SaleStatus.class, "the coordinator's status");
    } catch (ConsumerException | JsonProblem e) {
      return unknown(Shown.line(String.valueOf(e.getMessage())));
    }
    return of(status, contracts.committee().committee(contracts.committee().currentEpoch()), model);
  }

  static OracleSupport of(SaleStatus status, Committee committee, Bytes32 model) {
    long answering = seated(committee, status.answering());
    if (answering < committee.quorum()) {
      return unknown(
          "The coordinator reaches only %d of %d oracles.".formatted(answering, committee.n()));
    }
    return status.models().stream()
        .filter(each -> each.id().equals(model))
        .findFirst()
        .map(each -> of(each, status.secondRouter(), committee))
        .orElseGet(() -> unknown("The coordinator does not know the model yet."));
  }

  private static OracleSupport of(
      SaleStatus.ModelStatus model, Optional<List<Bytes32>> secondRouter, Committee committee) {
    List<Bytes32> able = model.answerers().orElse(model.auditors());
    boolean lacksSecond =
        secondRouter
            .map(pins -> pins.stream().filter(able::contains).toList())
            .filter(pins -> seated(committee, pins) < committee.quorum())
            .isPresent();
    return new OracleSupport(
        problem(seated(committee, model.auditors()), seated(committee, able), committee.quorum()),
        lacksSecond,
        secondRouter.isPresent()
            ? Optional.empty()
            : Optional.of("The coordinator runs release 0.4.0 or older."));
  }

  private static Optional<String> problem(long holding, long able, int quorum) {
    if (holding < quorum) {
      return Optional.of(
          "An answer needs %d oracles, but only %d have loaded this model."
              .formatted(quorum, holding));
    }
    return able < quorum
        ? Optional.of(
            "An answer needs %d oracles, but only %d can answer with this model. One that reads it from disk is too slow."
                .formatted(quorum, able))
        : Optional.empty();
  }

  private static long seated(Committee committee, List<Bytes32> pins) {
    return committee.pins().stream().filter(pins::contains).count();
  }

  private static OracleSupport unknown(String why) {
    return new OracleSupport(Optional.empty(), false, Optional.of(why));
  }

  /**
   * The rule of the newest router that the oracles serve.
   *
   * @param wanted a rule of the second router
   */
  AnswerRule rule(AnswerRule wanted, boolean hasSecondRouter, Consumer<String> warnings) {
    unchecked.ifPresent(why ->
        warnings.accept(
            "Warning: could not check that the oracles can answer this question. " + why));
    if (hasSecondRouter && !lacksSecondRouter) {
      return wanted;
    }
    String cause =
        hasSecondRouter
            ? "Too few oracles serve AnswerRouterV2 yet."
            : "This network has no AnswerRouterV2. Its team adds it with 'assay deploy --upgrade'.";
    if (wanted.minLead() > 0) {
      throw new ConsumerException(
          "NO_SECOND_ROUTER", "--min-lead needs the second router. " + cause);
    }
    warnings.accept(
        "Warning: the first router is used, where the order of the choices can change the answer, and a cut text is not marked. "
            + cause);
    return AnswerRule.FIRST_ROUTER;
  }
}
