package network.assay.coordinator.client;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ObjectGrant;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ResultSealing;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Orders whose consumer is a contract. They are prepared here, funded on chain by the contract, and
 * then submitted with their off-chain specification and input. They need no signature.
 */
public final class ContractOrders {
  /** The CallbackRouter delivers no callback that asks for more. */
  private static final long CALLBACK_GAS_MAX = 5_000_000;

  /** The suffix of the file that stores a submission's optional fields. Older orders lack it. */
  private static final String EXTRAS = ".hand-in";

  private final Deployment deployment;
  private final OrderStore store;
  private final OrderBackups backups;
  private final SecureRandom random;

  ContractOrders(
      Deployment deployment, OrderStore store, OrderBackups backups, SecureRandom random) {
    this.deployment = deployment;
    this.store = store;
    this.backups = backups;
    this.random = random;
  }

  /**
   * Creates the order that a contract will fund, and stores it with its input and result key.
   *
   * @param consumer the contract, which pays from its credit and receives the callback
   * @param callbackGas the gas limit of the callback; 0 for no callback
   */
  Order prepare(
      ConsumerClient.Quote quote, Address consumer, long callbackGas, EcdsaSigner uploader) {
    if (quote.resultSecret().isPresent()) {
      throw new ConsumerException(
          "CANNOT_SEAL",
          "A contract cannot order with a sealed input, which is bound to a wallet. Omit --seal. "
              + JobRequest.CREDENTIALS_SEAL);
    }
    if (quote.request().budget().isPresent()) {
      throw new ConsumerException(
          "FIXED_PRICE_ALONE", "A contract can order only at a fixed price. Omit --per-second.");
    }
    Bytes32 secret = ResultSealing.newSecret(random);
    Order t = quote.order();
    Order order =
        new Order(
            consumer,
            t.specHash(),
            t.offerHash(),
            t.matcher(),
            t.deviceClass(),
            t.regions(),
            t.grade(),
            0,
            t.amount(),
            t.priceMax(),
            t.feeBpsMax(),
            t.attemptsMax(),
            t.orderDeadline(),
            t.acceptWindowS(),
            t.runWindowS(),
            t.reportWindowS(),
            ResultSealing.publicKey(secret),
            callbackGas == 0 ? Address.ZERO : consumer,
            callbackGas,
            random.nextLong());
    String hash = order.digest(deployment.marketDomain()).hex();
    store.keepInput(hash, quote.request().input());
    ObjectNode extras = CoordinatorApi.JSON.createObjectNode();
    quote.request().hardware().putInto(extras);
    if (!quote.request().large().isEmpty()) {
      quote
          .request()
          .large()
          .keySet()
          .forEach(root -> extras.withArrayProperty("objects").add(root.hex()));
      extras.put("objectGrant", uploader.sign(ObjectGrant.digest(Bytes32.fromHex(hash))).hex());
    }
    OrderFile file =
        new OrderFile(
            hash, new String(quote.spec(), StandardCharsets.UTF_8), order.toText(), secret.hex());
    backups.attach(file, extras);
    store.put(hash + EXTRAS, CoordinatorApi.JSON.writeValueAsBytes(extras));
    store.keep(file);
    return order;
  }

  /** Submits a funded order to the coordinator. Repeating the call has no effect. */
  ConsumerClient.Submitted handIn(Bytes32 orderHash) {
    OrderFile file = store.find(orderHash.hex());
    byte[] input =
        store
            .keptInput(orderHash.hex())
            .orElseThrow(() ->
                new ConsumerException(
                    "NO_INPUT", "The input of " + orderHash + " was not saved. Prepare it again."));
    ObjectNode body =
        store
            .get(orderHash.hex() + EXTRAS)
            .map(json -> CoordinatorApi.JSON.readValue(json, ObjectNode.class))
            .orElseGet(CoordinatorApi.JSON::createObjectNode);
    body.put("spec", file.spec());
    body.put("inputBase64", Base64.getEncoder().encodeToString(input));
    file.order().forEach(body.putObject("order")::put);
    JsonNode answer = backups.submit(body);
    return new ConsumerClient.Submitted(orderHash, answer.path("jobId").asString(""));
  }

  public static long gas(long wanted) {
    if (wanted < 0 || wanted > CALLBACK_GAS_MAX) {
      throw new ConsumerException(
          "CALLBACK_GAS",
          "The callback gas must be from 0 to %d, but is %d.".formatted(CALLBACK_GAS_MAX, wanted));
    }
    return wanted;
  }
}
