package network.assay.coordinator.client.audit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.audit.Market.Delivered;
import network.assay.coordinator.client.audit.Market.Ordered;

/** Orders the same task from several providers, and records their answers and payments. */
final class Bench {
  private final Market market;
  private final BookFile file;
  private final Consumer<String> notices;
  private final Bytes32 kind;
  private final Bytes32 work;

  Bench(Market market, BookFile file, Consumer<String> notices, Bytes32 kind, Bytes32 work) {
    this.market = market;
    this.file = file;
    this.notices = notices;
    this.kind = kind;
    this.work = work;
  }

  /** Orders the task, records that the provider saw it, and reserves its price in the budget. */
  Optional<Ordered> ask(JobRequest request, Address owner) {
    file.change(book -> {
      book.asked(work, kind, owner);
      return true;
    });
    Optional<Ordered> ordered = market.order(request, owner);
    ordered.ifPresent(order ->
        file.change(book -> {
          book.putAside(order.price());
          return true;
        }));
    return ordered;
  }

  /** Waits for a result and records its answer, without paying for it. */
  Optional<Delivered> answer(Ordered ordered) {
    Optional<Delivered> delivered = market.delivery(ordered);
    file.change(book -> {
      delivered.ifPresentOrElse(
          result -> book.answered(work, ordered.owner(), result.answer()),
          () -> book.takeBack(ordered.price()));
      return true;
    });
    return delivered;
  }

  Optional<Bytes32> agreed() {
    return file.read().agreed(work);
  }

  void pay(Delivered result) {
    market.accept(result);
    file.change(book -> {
      book.paid(result.ordered().owner(), result.ordered().price());
      return true;
    });
  }

  /** Rejects a result that differs from the majority, and saves the evidence. */
  void refuse(Delivered result, Bytes32 agreed, boolean isPaid) {
    Ordered ordered = result.ordered();
    if (!isPaid) {
      file.change(book -> {
        book.takeBack(ordered.price());
        return true;
      });
    }
    Map<String, String> evidence = new LinkedHashMap<>();
    evidence.put("owner", ordered.owner().hex());
    evidence.put("order", ordered.order().hex());
    evidence.put("job", result.jobId());
    evidence.put("answer", result.answer().hex());
    evidence.put("agreed", agreed.hex());
    evidence.put("work", work.hex());
    notices.accept(
        "%s answered wrongly: %s, and gets no further order of yours; %s"
            .formatted(
                ordered.owner(),
                isPaid ? "the owner was paid for it" : "the owner is not paid for it",
                file.keepEvidence(ordered.order(), evidence)));
  }
}
