package network.assay.agent.app;

import java.util.List;
import java.util.Optional;
import network.assay.agent.app.demand.CardBook;
import network.assay.agent.app.demand.DemandReports;
import network.assay.agent.app.demand.EarningsRecorder;
import network.assay.agent.app.host.GpuPlan;
import network.assay.agent.app.host.LlamaGpus;
import network.assay.agent.app.inference.InferenceService;
import network.assay.agent.app.job.ContainerPay;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.agent.app.link.Channels;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.client.store.SqliteStore;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Wires {@code assay agent demand}. */
@Configuration(proxyBeanMethods = false)
class DemandConfiguration {
  @Bean
  CardBook cardBook(SqliteStore store) {
    return new CardBook(store, System::currentTimeMillis);
  }

  @Bean
  EarningsRecorder earningsRecorder(
      AgentSettings settings,
      CardBook book,
      SqliteJournal journal,
      AgentService service,
      Optional<InferenceService> inference) {
    Gpu gpu = service.ports().gpu();
    GpuPlan plan = settings.gpuPlan(gpu);
    LlamaGpus llama = new LlamaGpus(gpu.cards(), System.getenv());
    return new EarningsRecorder(
        book,
        () -> inference.map(InferenceService::takeSales).orElse(List.of()),
        () -> settings.containers().isPresent() ? ContainerPay.all(journal) : List.of(),
        chat -> llama.usedBy(plan.assign(chat)));
  }

  @Bean
  DemandReports demandReports(
      NetworkAddresses addresses, Channels channels, CardBook book, AgentService service) {
    return new DemandReports(
        () -> addresses.openCoordinator(channels), book, service.ports().gpu()::cards);
  }
}
