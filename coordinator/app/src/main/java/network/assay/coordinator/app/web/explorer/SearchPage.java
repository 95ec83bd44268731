package network.assay.coordinator.app.web.explorer;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.explorer.Search;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.oracle.inference.catalog.ListedModel;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.ModelAndView;

/** The search box: it leads to the one page of an id, or lists the models with such a name. */
@Controller
public class SearchPage {
  /** Longer than any id or model name. */
  private static final int QUERY_CHARS_MAX = 200;

  private final FiguresService figures;
  private final Optional<InferenceModule> inference;

  private record Query(String text) {}

  public SearchPage(FiguresService figures, Optional<InferenceModule> inference) {
    this.figures = figures;
    this.inference = inference;
  }

  @GetMapping("/explorer/search")
  ModelAndView search(@RequestParam(name = "q", defaultValue = "") String typed) {
    String query = typed.strip();
    if (query.length() > QUERY_CHARS_MAX) {
      throw RefusedException.malformed(
          "TOO_LARGE", "A search has at most " + QUERY_CHARS_MAX + " characters.");
    }
    if (query.isEmpty()) {
      return new ModelAndView("redirect:/explorer");
    }
    ListedModels names = ListedModels.of(inference);
    List<ListedModel> models = names.matching(query);
    Optional<String> path =
        byId(asId(query), names)
            .or(() ->
                models.size() == 1
                    ? Optional.of("/explorer/models/" + models.getFirst().id())
                    : Optional.empty());
    return path.map(found -> new ModelAndView("redirect:" + found))
        .orElseGet(() ->
            new ModelAndView(
                "explorer/search",
                Map.of("query", query, "models", models),
                models.isEmpty() ? HttpStatus.NOT_FOUND : HttpStatus.OK));
  }

  /** Takes an answer's id for its receipt's, and adds the 0x that some wallets leave out. */
  private static String asId(String query) {
    String lower =
        query
            .toLowerCase(Locale.ROOT)
            .replaceFirst("^(chatcmpl-|cmpl-|rerank-|msg_|resp_|batch_req_)", "");
    return lower.matches("\\p{XDigit}{40}|\\p{XDigit}{64}") ? "0x" + lower : lower;
  }

  private Optional<String> byId(String id, ListedModels names) {
    Query key = new Query(id);
    if (PathIds.isHex(id, Bytes32.SIZE)) {
      Bytes32 hash = Bytes32.fromHex(id);
      return names
          .find(hash)
          .map(_ -> "/explorer/models/" + hash)
          .or(() -> figures.recent(key, (tx, _) -> Search.hash(tx, hash)));
    }
    if (PathIds.isHex(id, Address.SIZE)) {
      return Optional.of(figures.recent(key, (tx, _) -> Search.address(tx, Address.fromHex(id))));
    }
    if (id.matches("[0-9]{1,20}") && new BigInteger(id).bitLength() <= Long.SIZE) {
      return figures.recent(key, (tx, _) -> Search.job(tx, Long.parseUnsignedLong(id)));
    }
    return Optional.empty();
  }
}
