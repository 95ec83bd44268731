package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.keys.internal.Allowance;
import network.assay.coordinator.client.keys.internal.KeyLedger;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.proxy.internal.OpenRouterForms;
import network.assay.coordinator.client.usage.internal.UsagePage;
import network.assay.coordinator.client.usage.internal.UsageReader;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a key may know about its own limit and spending. The JSON has OpenRouter's form, in dollars.
 */
record AccountRoutes(InferenceClient client, String key) {
  /** Each API puts its own prefix before the receipt's id. */
  private static final Pattern RESPONSE_ID =
      Pattern.compile("(?:[a-z]{1,8}[-_])?(?:0x)?(\\p{XDigit}{64})");

  private Optional<NamedKey> named() {
    return client.spending().limitsOf(key);
  }

  List<ModelOffer> offers() {
    Optional<NamedKey> named = named();
    return client.selector().all().stream()
        .filter(offer ->
            named.isEmpty() || named.get().allows(name -> client.selector().means(name, offer)))
        .toList();
  }

  Allowance allowance() {
    return named()
        .map(client.spending()::balance)
        .map(Allowance::of)
        .orElseGet(() -> Allowance.ofBudget(client.settings().budget, client.budget().left()));
  }

  /** The smallest of what the key's limit, the budget and the wallet have left. */
  private BigInteger spendable(Allowance allowance) {
    return allowance.left().min(client.spendable());
  }

  /** The proxy's released figure includes holds. A hosted key's equals its bill. */
  private BigInteger usage(Allowance allowance) {
    return named()
        .filter(_ -> client.isHosted())
        .map(named -> client.spending().balance(named).spent())
        .orElse(allowance.used());
  }

  ObjectNode describeKey() {
    Allowance allowance = allowance();
    ObjectNode answer = MarketApi.JSON.createObjectNode();
    ObjectNode data =
        answer
            .putObject("data")
            .put("label", allowance.key())
            .put("limit", Units.inDollars(allowance.limit()))
            .put("usage", Units.inDollars(usage(allowance)))
            .put("limit_remaining", Units.inDollars(spendable(allowance)))
            .putNull("limit_reset")
            .put("is_free_tier", false)
            .put("is_provisioning_key", false);
    if (!client.isHosted()) {
      client.storedText().diskWarning().ifPresent(warning -> data.put("warning", warning));
    }
    client.balanceNote().ifPresent(note -> data.put("note", note));
    named()
        .ifPresent(named -> {
          data.put("limit_reset", named.per() == NamedKey.Reset.DAY ? "daily" : "monthly");
          addPeriods(data, day -> client.spending().spentSince(key, day));
        });
    if (allowance.limit().equals(NamedKey.UNLIMITED)) {
      data.putNull("limit").putNull("limit_reset");
    }
    OpenRouterForms.addToKey(data);
    return answer;
  }

  /**
   * OpenRouter's SDKs require the spending by period of every key. The ledger lacks the owner's, so
   * this reads a month of receipts, which other clients need not wait for.
   */
  ObjectNode describeKeyWithPeriods() {
    ObjectNode answer = describeKey();
    if (named().isEmpty()) {
      UsageReader reader =
          new UsageReader(client.ledger().today().minusMonths(1), Optional.of(key), 0);
      try {
        reader.addProxy(client.settings().folder);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      addPeriods(answer.withObjectProperty("data"), reader.report()::spentSince);
    }
    return answer;
  }

  private void addPeriods(ObjectNode data, Function<LocalDate, BigInteger> spentSince) {
    LocalDate today = client.spending().today();
    Function<LocalDate, BigDecimal> dollarsSince = spentSince.andThen(Units::inDollars);
    data.put("usage_daily", dollarsSince.apply(today))
        .put("usage_weekly", dollarsSince.apply(today.with(DayOfWeek.MONDAY)))
        .put("usage_monthly", dollarsSince.apply(today.withDayOfMonth(1)));
  }

  /** The cost of a response. Its id is as good as a secret, and shows no text. */
  ObjectNode generation(String id) {
    Matcher parts = RESPONSE_ID.matcher(id);
    if (!parts.matches()) {
      throw RequestRefused.invalid("id", "\"id\" must be the id of a response or of its receipt.");
    }
    InferenceReceipt receipt =
        client
            .storedReceipt(Bytes32.fromHex("0x" + parts.group(1).toLowerCase(Locale.ROOT)))
            .orElseThrow(
                () -> new RequestRefused(404, "NOT_FOUND", "id", "There is no such receipt here."));
    return OpenRouterForms.generation(
        id, client.selector().nameOf(receipt.session().model()), receipt);
  }

  ObjectNode credits() {
    Allowance allowance = allowance();
    // Clients show the difference between the two fields as the balance.
    BigInteger credits = usage(allowance).add(spendable(allowance)).min(allowance.limit());
    ObjectNode answer = MarketApi.JSON.createObjectNode();
    answer
        .putObject("data")
        .put("total_credits", Units.inDollars(credits))
        .put("total_usage", Units.inDollars(usage(allowance)));
    client.balanceNote().ifPresent(note -> answer.withObjectProperty("data").put("note", note));
    return answer;
  }

  /** The owner sees every key, and the wallet's jobs. */
  String usagePage() {
    KeyLedger ledger = client.ledger();
    LocalDate today = ledger.today();
    UsageReader reader =
        new UsageReader(
            today.minusDays(UsagePage.DAYS - 1), named().map(NamedKey::name), UsagePage.REQUESTS);
    Allowance allowance = allowance();
    reader.addLimit(allowance);
    BigInteger spendable = spendable(allowance);
    if (spendable.compareTo(allowance.left()) < 0) {
      reader.addNote(
          "The proxy's wallet and budget can pay only " + Amounts.dollars(spendable) + ".");
    }
    client.storedText().diskWarning().ifPresent(reader::addNote);
    client.balanceNote().ifPresent(reader::addNote);
    try {
      reader.addProxy(client.settings().folder);
      if (key.equals(NamedKey.OWNER)) {
        Allowance.ofKeys(ledger).forEach(reader::addLimit);
        reader.addJobs(client.settings().coordinator, client.settings().wallet.address());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new UsagePage(reader.report(), today).html();
  }
}
