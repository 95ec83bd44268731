package network.assay.testchain.bench.year;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.app.link.PinnedChannels;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.AgentHello;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.wire.AgentInferenceGrpc;
import network.assay.contracts.wire.InferenceCommand;
import network.assay.contracts.wire.InferenceEvent;
import network.assay.contracts.wire.InferenceHello;
import network.assay.contracts.wire.InferenceOfferMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Waiting;
import tools.jackson.databind.JsonNode;

/**
 * Stand-in devices of the agent's provider. Each is registered on chain, and offers the model over
 * a link of its own.
 */
final class Fleet implements AutoCloseable {
  /** A connection to the coordinator carries at most 16 calls. */
  private static final int LINKS_PER_CONNECTION = 15;

  private static final int SLOTS = 64;

  private final YearNetwork network;
  private final AssayContracts contracts;
  private final Address provider;
  private final JsonNode realOffer;
  private final long expiryS = Instant.now().plus(Duration.ofHours(2)).getEpochSecond();
  private final List<Address> devices = new ArrayList<>();
  private final List<ManagedChannel> connections = new ArrayList<>();
  private volatile Optional<Throwable> failure = Optional.empty();

  Fleet(YearNetwork network) {
    this.network = network;
    contracts = network.contracts();
    provider = network.agent().account("provider.key");
    realOffer = network.testnet().offer();
  }

  /** Returns once the coordinator lists every device's offer. */
  void growTo(int count) {
    List<Secp256k1.PrivateKey> keys =
        Stream.generate(KeyFiles::random).limit(count - devices.size()).toList();
    Bytes32 deviceClass =
        contracts.devices().device(network.agent().account("device.key")).deviceClass();
    network.miner().pause();
    network
        .anvil()
        .execute(provider, keys.stream().map(key -> registration(key, deviceClass)).toList());
    network.pauseAtHead();
    network.miner().every(Miner.SLOW);
    for (List<Secp256k1.PrivateKey> group :
        keys.stream().gather(Gatherers.windowFixed(LINKS_PER_CONNECTION)).toList()) {
      ManagedChannel connection = connect();
      group.forEach(key -> offer(connection, key));
    }
    awaitOffers();
  }

  /** The real agent's offer is listed too. */
  void awaitOffers() {
    Waiting.until(
        "the devices' offers",
        YearNetwork.TIMEOUT,
        () -> {
          failure.ifPresent(cause -> {
            throw new DevnetException("A device lost its link: " + cause.getMessage(), cause);
          });
          return network.offerCount() > devices.size();
        });
  }

  /** The devices take turns. */
  Address device(int number) {
    return devices.get(number % devices.size());
  }

  private TxIntent registration(Secp256k1.PrivateKey key, Bytes32 deviceClass) {
    var registration =
        new DeviceRegistration(provider, key.address(), deviceClass, Bytes32.ZERO, expiryS);
    return contracts
        .devices()
        .register(
            "register",
            registration,
            registration.sign(contracts.deployment().devicesDomain(), key));
  }

  private ManagedChannel connect() {
    JsonNode config = Json.forPeople().readTree(network.agent().folder().resolve("agent.json"));
    Bytes32 pin = Bytes32.fromHex(config.at("/coordinator/pin").asString());
    connections.add(new PinnedChannels().open(new Endpoint("127.0.0.1", network.port() + 1), pin));
    return connections.getLast();
  }

  private void offer(ManagedChannel connection, Secp256k1.PrivateKey key) {
    var hello = new AgentHello(key.address(), System.currentTimeMillis(), Bytes32.ZERO);
    var offer =
        new InferenceOffer(
            key.address(),
            Bytes32.fromHex(realOffer.path("model").asString()),
            Buyer.INPUT_PRICE,
            Buyer.OUTPUT_PRICE,
            SLOTS,
            Bytes32.ZERO,
            expiryS);
    var message =
        InferenceOfferMessage.newBuilder()
            .setOffer(signed(offer, contracts.inference().domain(), key))
            .setVersion(AssayVersion.NUMBER)
            .setHardware("H100")
            .setRules(realOffer.path("rules").asInt())
            .setTier(realOffer.path("tier").asString())
            .setSampler(realOffer.path("sampler").asString());
    var greeting =
        InferenceHello.newBuilder()
            .setHello(signed(hello, contracts.deployment().marketDomain(), key))
            .addOffers(message);
    AgentInferenceGrpc.newStub(connection)
        .serve(new Link())
        .onNext(InferenceEvent.newBuilder().setHello(greeting).build());
    devices.add(key.address());
  }

  private static SignedStruct signed(
      TypedStruct message, Eip712Domain domain, Secp256k1.PrivateKey key) {
    return SignedStruct.newBuilder()
        .setWords(ByteString.copyFrom(message.words()))
        .setSignature(ByteString.copyFrom(message.sign(domain, key).toArray()))
        .build();
  }

  private final class Link implements StreamObserver<InferenceCommand> {
    @Override
    public void onNext(InferenceCommand command) {
      // Nobody buys from these devices.
    }

    @Override
    public void onError(Throwable cause) {
      failure = Optional.of(cause);
    }

    @Override
    public void onCompleted() {
      failure = Optional.of(new DevnetException("The coordinator ended it."));
    }
  }

  @Override
  public void close() {
    connections.forEach(ManagedChannel::shutdownNow);
  }
}
