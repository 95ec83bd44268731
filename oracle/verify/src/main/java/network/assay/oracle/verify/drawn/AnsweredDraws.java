package network.assay.oracle.verify.drawn;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.DrawnAnswer;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.RevealedDraw;
import network.assay.oracle.verify.work.SignedOpening;

/**
 * Verifies the data (openings) that a device reveals for each oracle's random sample (draw). An
 * opening starts with the seed of the draw that it answers. Only openings that the device signed
 * count. If a device signed two answers to one draw, both must be valid, so that their order of
 * arrival does not affect the result.
 */
public final class AnsweredDraws {
  private AnsweredDraws() {}

  /**
   * The findings for a job's draws.
   *
   * @param openings whether every draw was answered
   * @param work the result of checking the answers; empty if there are none
   */
  public record Result(Finding openings, Optional<Finding> work) {}

  /**
   * Checks every answer to the revealed draws.
   *
   * @param openings the received openings; those that the device did not sign are ignored
   * @param check checks one opening against its draw seed
   */
  public static Result judge(
      WorkCommit commit,
      Address device,
      Eip712Domain market,
      List<RevealedDraw> draws,
      List<SignedOpening> openings,
      BiFunction<Bytes32, byte[], Finding> check) {
    Map<Bytes32, List<byte[]>> answers = answers(commit, device, market, openings);
    List<Finding> findings = new ArrayList<>();
    draws.stream()
        .map(RevealedDraw::seed)
        .distinct()
        .forEach(seed ->
            answers
                .getOrDefault(seed, List.of())
                .forEach(opening -> findings.add(check.apply(seed, opening))));
    return result(
        findings, draws.stream().filter(draw -> !answers.containsKey(draw.seed())).toList());
  }

  /**
   * Checks openings that contain the whole result. One such opening answers every oracle's sample.
   */
  public static Result judgeWhole(
      WorkCommit commit,
      Address device,
      Eip712Domain market,
      List<RevealedDraw> draws,
      List<SignedOpening> openings,
      Function<byte[], Finding> check) {
    List<Finding> findings =
        answers(commit, device, market, openings).values().stream()
            .flatMap(List::stream)
            .map(check)
            .toList();
    return result(findings, findings.isEmpty() ? draws : List.of());
  }

  private static Result result(List<Finding> findings, List<RevealedDraw> unopened) {
    Finding complete =
        findings.isEmpty()
            ? Finding.inconclusive("a draw with its opening")
            : Finding.accepted(findings.size() + " draws opened");
    return new Result(
        worst(unopened.stream().map(AnsweredDraws::missing).toList()).orElse(complete),
        worst(findings));
  }

  /**
   * Returns the most severe finding. A rejection takes priority, so that an earlier inconclusive
   * finding cannot hide it.
   */
  private static Optional<Finding> worst(List<Finding> findings) {
    return findings.stream()
        .filter(Finding.Rejected.class::isInstance)
        .findFirst()
        .or(() -> findings.stream().filter(finding -> !finding.holds()).findFirst())
        .or(() -> findings.stream().findFirst());
  }

  private static Map<Bytes32, List<byte[]>> answers(
      WorkCommit commit, Address device, Eip712Domain market, List<SignedOpening> openings) {
    Map<Bytes32, List<byte[]>> answers = new LinkedHashMap<>();
    for (SignedOpening opening : openings) {
      if (opening.isBy(device, commit, market)) {
        addAnswer(opening.bytes(), answers);
      }
    }
    return answers;
  }

  /**
   * Adds an answer under its seed. Ignores malformed bytes, since unanswered draws are reported
   * separately.
   */
  private static void addAnswer(byte[] bytes, Map<Bytes32, List<byte[]>> answers) {
    try {
      DrawnAnswer answer = DrawnAnswer.parse(bytes);
      answers.computeIfAbsent(answer.drawSeed(), _ -> new ArrayList<>()).add(answer.opening());
    } catch (ProtocolException malformed) {
      return;
    }
  }

  private static Finding missing(RevealedDraw draw) {
    return draw.due() == RevealedDraw.Due.OVERDUE
        ? Finding.rejected("OPENING_WITHHELD", "no opening", "what " + draw.oracle() + " drew")
        : Finding.inconclusive("the opening of " + draw.oracle() + "'s draw, not due");
  }
}
