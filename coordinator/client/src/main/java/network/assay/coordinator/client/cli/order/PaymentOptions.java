package network.assay.coordinator.client.cli.order;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.admission.AdmissionRules;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.contracts.service.network.RpcOption;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.Insurance;
import network.assay.coordinator.client.InsuredQuote;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.OrderStore;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.request.Work;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** How an order is paid, and whether it is insured. */
@OptionHeading("Payment")
public final class PaymentOptions {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--insure",
      description =
          "Buy cover against the provider's fraud or missed deadline, for 1 %% of the price. The "
              + "maximum price includes it. Your wallet pays the gas, at --rpc, $ASSAY_RPC or the network's endpoints.")
  private boolean insure;

  @Option(
      names = "--from-credit",
      description = "Pay from your credit in the vault: refunds, or what 'job prepay' deposited.")
  private boolean fromCredit;

  @Mixin private RpcOption.WithoutVariable rpc = new RpcOption.WithoutVariable();

  @Option(
      names = "--payment",
      paramLabel = "auto|acceptance|usage",
      description =
          "When a container is paid. acceptance: only if it succeeds. usage: whenever it has run, "
              + "which more providers take. auto (the default): usage if no provider takes acceptance.")
  private Terms terms = Terms.AUTO;

  private enum Terms {
    AUTO,
    ACCEPTANCE,
    USAGE
  }

  private Optional<Insurance> insurance = Optional.empty();

  List<URI> rpc() {
    return rpc.given();
  }

  /** For orders that are not made through {@link #order}. */
  void requireDefault(String with) {
    if (terms == Terms.USAGE) {
      throw new ConsumerException(
          "INVALID_SPEC", "--payment usage cannot be combined with " + with + ".");
    }
    if (insure || fromCredit) {
      throw new ConsumerException(
          insure ? "CANNOT_INSURE" : "FIXED_PRICE_ALONE",
          (insure ? "--insure" : "--from-credit") + " cannot be combined with " + with + ".");
    }
  }

  void requireUninsured(String work) {
    if (insure) {
      throw new ConsumerException(
          "CANNOT_INSURE", "--insure cannot be combined with " + work + ".");
    }
  }

  /** A quote, with its cover if that was asked for. */
  public record Quoted(ConsumerClient.Quote quote, Optional<InsuredQuote> cover) {}

  public Quoted quote(ConsumerClient client, ClientOptions options, Work work) {
    if (work.single().container().isEmpty()) {
      return quote(client, options, work.single());
    }
    if (terms == Terms.USAGE) {
      return forUsage(client, options, work);
    }
    try {
      return onAcceptance(client, options, work);
    } catch (ConsumerException refused) {
      if (terms != Terms.AUTO || !refused.reason().equals("NO_OFFER")) {
        throw refused;
      }
      try {
        return forUsage(client, options, work);
      } catch (ConsumerException again) {
        throw String.valueOf(refused.getMessage()).contains(AdmissionRules.USAGE_REQUIRED)
            ? again
            : refused;
      }
    }
  }

  private Quoted forUsage(ConsumerClient client, ClientOptions options, Work work) {
    Quoted quoted =
        first(
            client, options, work, work.forms().stream().map(JobRequest::payingForUsage).toList());
    spec.commandLine()
        .getErr()
        .println(
            work.single().budget().isPresent()
                ? "You pay for each second as it runs. The container ends unless 'assay run' or 'assay job wait' keeps running."
                : "You pay once the container has run, even if it fails.");
    return quoted;
  }

  /** The last form is the strict one, which networks of the first release take. */
  private Quoted onAcceptance(ConsumerClient client, ClientOptions options, Work work) {
    JobRequest strict = work.single();
    Quoted quoted =
        first(
            client,
            options,
            work,
            Stream.concat(work.forms().stream(), Stream.of(strict)).toList());
    if (!work.declaresOutputs() && quoted.quote().asked().container().equals(strict.container())) {
      spec.commandLine()
          .getErr()
          .println(
              "This device has no optional outputs: the container must write /assay/out/result.");
    }
    return quoted;
  }

  /** Quotes the first form that the network takes, and says what that form lacks. */
  private Quoted first(
      ConsumerClient client, ClientOptions options, Work work, List<JobRequest> forms) {
    for (int i = 0; ; i++) {
      try {
        Quoted quoted = quote(client, options, forms.get(i));
        ContainerJob ordered = forms.get(i).container().orElseThrow();
        work.sandbox().notices(ordered).forEach(spec.commandLine().getErr()::println);
        return quoted;
      } catch (ConsumerException e) {
        if (i == forms.size() - 1
            || e.reason().equals("INTERRUPTED")
            || e.reason().endsWith("_UNREACHABLE")) {
          throw e;
        }
      }
    }
  }

  public Quoted quote(ConsumerClient client, ClientOptions options, JobRequest request) {
    if (!insure) {
      ConsumerClient.Quote quote = client.quote(request);
      return new Quoted(fromCredit ? quote.fromCredit() : quote, Optional.empty());
    }
    insurance = Optional.of(client.insurance(options.endpoints(rpc(), "--insure")));
    InsuredQuote quoted = insurance.get().quote(request);
    InsuredQuote cover = fromCredit ? quoted.fromCredit() : quoted;
    return new Quoted(cover.quote(), Optional.of(cover));
  }

  /**
   * Pays for the work and submits it. Replicated work has several orders.
   *
   * @param onCover is told the cover's terms before it is bought
   */
  public List<ConsumerClient.Submitted> order(
      ConsumerClient client, ClientOptions options, Work work, Consumer<InsuredQuote> onCover) {
    JobRequest request = work.single();
    if (request.replicas().isPresent()) {
      requireDefault("the grade replicated");
      return client.orderAll(request);
    }
    client.sendFiles(request);
    Quoted quoted = quote(client, options, work);
    quoted.cover().ifPresent(onCover);
    ConsumerClient.Submitted order =
        quoted.cover().isEmpty()
            ? client.submit(quoted.quote())
            : insurance.orElseThrow().submit(quoted.cover().get());
    if (work.text().isPresent()) {
      new OrderStore(options.orders()).keepText(order.orderHash(), request.input());
    }
    return List.of(order);
  }

  /** Takes the premium back if the order ended before a device accepted it. */
  void afterEnd(JobStatus status) {
    if (Set.of("UNPLACED", "EXPIRED", "CANCELLED").contains(status.state())) {
      insurance.ifPresent(bought -> bought.abandon(status.orderHash()));
    }
  }
}
