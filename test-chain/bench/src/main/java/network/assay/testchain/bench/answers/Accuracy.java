package network.assay.testchain.bench.answers;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.inference.answers.Decision;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Results;

/** Counts right, wrong and undecided answers under each rule. */
final class Accuracy {
  private static final int QUESTIONS_PER_LINE = 10;

  private final RememberedModel model;
  private final Results results = Results.empty();

  private enum Rule {
    OLD("old rule", AnswerRule.FIRST_ROUTER),
    NEW("new rule", AnswerRule.secondRouter(0)),
    LEAD_1("new rule, lead 1", AnswerRule.secondRouter(AnswerRule.LEAD_PER_LOGIT)),
    LEAD_2("new rule, lead 2", AnswerRule.secondRouter(2 * AnswerRule.LEAD_PER_LOGIT));

    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // A record of two primitives.
    private final AnswerRule rule;

    Rule(String label, AnswerRule rule) {
      this.label = label;
      this.rule = rule;
    }
  }

  /** The outcome for one order of the choices, with no choice if it is undecided. */
  private record Reply(ModelQuestion asked, Optional<String> choice) {
    boolean isFirstChoice() {
      return choice.equals(Optional.of(asked.choices().getFirst()));
    }
  }

  /** The outcomes of one question, with its right choice in each position. */
  private record Replies(ChoiceQuestion question, List<Reply> all) {
    long count(Predicate<Reply> which) {
      return all.stream().filter(which).count();
    }

    long right() {
      return count(reply -> reply.choice.equals(Optional.of(question.expected())));
    }

    long undecided() {
      return count(reply -> reply.choice.isEmpty());
    }

    long wrong() {
      return all.size() - right() - undecided();
    }

    boolean flips() {
      return all.stream().flatMap(reply -> reply.choice.stream()).distinct().count() > 1;
    }
  }

  private Accuracy(RememberedModel model) {
    this.model = model;
  }

  static Results measure(
      RememberedModel model, List<ChoiceQuestion> questions, Consumer<String> progress) {
    Accuracy accuracy = new Accuracy(model);
    accuracy.ask(questions, progress).forEach(accuracy::report);
    return accuracy.results;
  }

  private Map<Rule, List<Replies>> ask(List<ChoiceQuestion> questions, Consumer<String> progress) {
    Map<Rule, List<Replies>> found = new EnumMap<>(Rule.class);
    for (int index = 0; index < questions.size(); index++) {
      if (index % QUESTIONS_PER_LINE == 0) {
        progress.accept(
            "question %d of %d in every position".formatted(index + 1, questions.size()));
      }
      // The largest lead needs the widest search, which leaves the others little to evaluate.
      for (Rule rule : List.of(Rule.values()).reversed()) {
        found.computeIfAbsent(rule, _ -> new ArrayList<>()).add(ask(questions.get(index), rule));
      }
    }
    return found;
  }

  private Replies ask(ChoiceQuestion question, Rule rule) {
    return new Replies(
        question,
        question.inEveryPosition().stream().map(each -> decide(each.under(rule.rule))).toList());
  }

  /** Where an oracle would sign both outcomes, it prefers the decided one. */
  private Reply decide(ModelQuestion asked) {
    Decision decision = Decision.of(asked, model::read);
    return new Reply(
        asked,
        decision.mayBeDecided()
            ? Optional.of(asked.choices().get(Math.toIntExact(decision.value().orElseThrow())))
            : Optional.empty());
  }

  private void report(Rule rule, List<Replies> questions) {
    figure(rule, "right", questions.stream().mapToLong(Replies::right).sum());
    figure(rule, "wrong", questions.stream().mapToLong(Replies::wrong).sum());
    figure(rule, "undecided", questions.stream().mapToLong(Replies::undecided).sum());
    figure(
        rule,
        "decided for the first choice",
        questions.stream().mapToLong(each -> each.count(Reply::isFirstChoice)).sum());
    figure(
        rule,
        "questions always right",
        questions.stream().filter(each -> each.right() == each.all.size()).count());
    figure(
        rule, "questions ever wrong", questions.stream().filter(each -> each.wrong() > 0).count());
    reportFlips(rule, questions.stream().filter(Replies::flips).count());
    if (rule == Rule.NEW) {
      questions.forEach(this::addToTopic);
    }
  }

  private void reportFlips(Rule rule, long flips) {
    String name = "questions with two decided answers";
    if (rule.rule.isSecondRouter()) {
      results.goals().add(Goal.atMost(rule.label + ": " + name, flips, 0, "questions"));
    } else {
      figure(rule, name, flips);
    }
  }

  private void addToTopic(Replies replies) {
    String prefix = Rule.NEW.label + ", " + replies.question.topic() + ": ";
    results.figures().merge(prefix + "right", replies.right(), Long::sum);
    results.figures().merge(prefix + "wrong", replies.wrong(), Long::sum);
    results.figures().merge(prefix + "undecided", replies.undecided(), Long::sum);
  }

  private void figure(Rule rule, String name, long value) {
    results.figures().put(rule.label + ": " + name, value);
  }
}
