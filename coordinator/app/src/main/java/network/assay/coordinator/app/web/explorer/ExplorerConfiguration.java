package network.assay.coordinator.app.web.explorer;

import java.util.Optional;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.web.FiguresPages;
import network.assay.coordinator.app.web.VerifyPage;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;

/** The explorer's routes. */
@Configuration(proxyBeanMethods = false)
@Import({
  ChainPages.class,
  CommitteePage.class,
  ModelPage.class,
  QuestionPages.class,
  ReceiptPage.class,
  SearchPage.class,
  ExplorerConfiguration.Names.class
})
public class ExplorerConfiguration {
  /** Gives the listed models to each page that shows windows, audits or receipts. */
  @ControllerAdvice(
      basePackageClasses = ChainPages.class,
      assignableTypes = {FiguresPages.class, VerifyPage.class})
  public static class Names {
    private final Optional<InferenceModule> inference;

    public Names(Optional<InferenceModule> inference) {
      this.inference = inference;
    }

    @ModelAttribute("names")
    ListedModels names() {
      return ListedModels.of(inference);
    }
  }
}
