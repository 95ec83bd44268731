package network.assay.coordinator.app.web.explorer;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.explorer.QuestionLine;
import network.assay.coordinator.app.figures.FiguresService;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/** The list of the routers' questions, and the page of each. */
@Controller
public class QuestionPages {
  private final FiguresService figures;

  private record Newest() {}

  private record One(Bytes32 id) {}

  public QuestionPages(FiguresService figures) {
    this.figures = figures;
  }

  @GetMapping("/explorer/questions")
  String list(Model model) {
    model.addAttribute("totals", figures.questions(FiguresService.Asked.NEWEST));
    model.addAttribute(
        "questions",
        figures.recent(new Newest(), (tx, span) -> QuestionView.of(QuestionLine.newest(tx), span)));
    return "explorer/questions";
  }

  @GetMapping("/explorer/questions/{id}")
  String question(@PathVariable("id") String text, Model model) {
    Bytes32 id = PathIds.hash(text, "question");
    Optional<QuestionView> view =
        figures.recent(
            new One(id),
            (tx, span) -> QuestionLine.find(tx, id).map(line -> QuestionView.of(line, span)));
    model.addAttribute(
        "view",
        view.orElseThrow(
            () -> PathIds.unknown("No question " + id + " is known on this network.")));
    return "explorer/question";
  }
}
