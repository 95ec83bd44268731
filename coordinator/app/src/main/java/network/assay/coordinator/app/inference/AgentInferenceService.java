package network.assay.coordinator.app.inference;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AgentInferenceGrpc;
import network.assay.contracts.wire.InferenceCommand;
import network.assay.contracts.wire.InferenceDemand;
import network.assay.contracts.wire.InferenceEvent;
import network.assay.contracts.wire.InferenceHello;
import network.assay.contracts.wire.InferenceOfferMessage;
import network.assay.contracts.wire.Replicas;
import network.assay.contracts.wire.SignedStruct;
import network.assay.coordinator.app.agents.AgentService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.oracle.inference.catalog.ListedModel;
import org.jspecify.annotations.Nullable;

/** Accepts the streams of devices that sell inference; see inference.proto. */
final class AgentInferenceService extends AgentInferenceGrpc.AgentInferenceImplBase {
  private static final int OFFERS_MAX = 64;

  private final InferenceChain chain;
  private final ModelDirectory models;
  private final OfferBook book;
  private final DemandBoard demand;
  private final InterruptedRequests interrupted;
  private final Address payee;
  private final Function<SignedStruct, Address> authenticate;

  /**
   * @param authenticate returns the device that signed a fresh AgentHello, or throws
   */
  AgentInferenceService(
      InferenceChain chain,
      ModelDirectory models,
      OfferBook book,
      DemandBoard demand,
      InterruptedRequests interrupted,
      Function<SignedStruct, Address> authenticate,
      Address payee) {
    this.payee = payee;
    this.chain = chain;
    this.models = models;
    this.book = book;
    this.demand = demand;
    this.interrupted = interrupted;
    this.authenticate = authenticate;
  }

  @Override
  public StreamObserver<InferenceEvent> serve(StreamObserver<InferenceCommand> commands) {
    return new Connection(commands);
  }

  @Override
  public void listReplicas(Accepted request, StreamObserver<Replicas> response) {
    response.onNext(book.replicas().listing());
    response.onCompleted();
  }

  @Override
  public void getDemand(Accepted request, StreamObserver<InferenceDemand> response) {
    try {
      response.onNext(demand.toWire());
      response.onCompleted();
    } catch (RuntimeException e) {
      response.onError(AgentService.refusal(e));
    }
  }

  /** Leaves out unlisted models, so that one revocation does not end a device's other offers. */
  private Map<Bytes32, DeviceOffer> offers(InferenceHello hello, Address device) {
    if (hello.getOffersCount() + hello.getSleepingCount() > OFFERS_MAX) {
      throw RefusedException.malformed(
          "TOO_MANY_OFFERS", "A hello may have at most " + OFFERS_MAX + " offers.");
    }

    Map<Bytes32, DeviceOffer> offers = new HashMap<>();
    List<InferenceOfferMessage> messages =
        Stream.concat(
                hello.getSleepingList().stream()
                    .map(
                        each -> each.getWakeS() == 0 ? each.toBuilder().setWakeS(1).build() : each),
                hello.getOffersList().stream().map(each -> each.toBuilder().clearWakeS().build()))
            .toList();
    for (InferenceOfferMessage message : messages) {
      DeviceOffer offer = DeviceOffer.read(message, device, chain.terms().domain());
      offers.put(offer.terms().model(), offer);
    }
    if (offers.keySet().stream().anyMatch(model -> models.loaded(model).isEmpty())) {
      offers.keySet().retainAll(models.reread().stream().map(ListedModel::id).toList());
    }
    return offers;
  }

  private boolean sellsNow(Address device) {
    book.standings().forget(device);
    return book.standings().sells(device, chain.nowS());
  }

  /** gRPC calls the methods of one stream one at a time. */
  private final class Connection implements StreamObserver<InferenceEvent> {
    private final StreamObserver<InferenceCommand> commands;
    private @Nullable DeviceLink link;
    private boolean ended;

    Connection(StreamObserver<InferenceCommand> commands) {
      this.commands = commands;
    }

    @Override
    public void onNext(InferenceEvent event) {
      if (ended) {
        return;
      }
      try {
        if (event.hasHello()) {
          greet(event.getHello());
        } else if (link != null && event.hasRecent()) {
          interrupted.recover(event.getRecent());
        } else if (link != null) {
          link.receive(event);
        } else {
          throw RefusedException.unauthorized("NO_HELLO", "The first message must be a hello.");
        }
      } catch (RuntimeException e) {
        end(AgentService.refusal(e));
      }
    }

    private void greet(InferenceHello hello) {
      if (!hello.getReplica().isEmpty() && !hello.getReplica().equals(book.replicas().id())) {
        throw RefusedException.forbidden(
            "OTHER_REPLICA", "The connection has moved to another replica.");
      }
      Address device = authenticate.apply(hello.getHello());
      if (link != null && !link.device().equals(device)) {
        throw RefusedException.forbidden(
            "OTHER_DEVICE", "This stream belongs to device " + link.device() + ".");
      }
      // Later hellos skip the chain, so that an RPC outage does not end the calls in progress.
      if (link == null && !sellsNow(device)) {
        throw RefusedException.forbidden(
            "NOT_SELLING",
            "Device "
                + device
                + " is not registered, or its provider has no inference bond, owes more than it, or is suspended.");
      }
      Map<Bytes32, DeviceOffer> offers = offers(hello, device);
      if (link == null) {
        link = new DeviceLink(device, commands);
        link.setSelling(!book.standings().paysOther(device));
        book.add(link);
        if (hello.getSettles() && chain.terms().params().clears()) {
          link.askForFee(payee);
        }
      }
      link.setOffers(offers);
      offers.keySet().forEach(models::prepare);
    }

    @Override
    public void onError(Throwable cause) {
      end(Status.CANCELLED.asRuntimeException());
    }

    @Override
    public void onCompleted() {
      end(Status.CANCELLED.withDescription("The device ended the stream.").asRuntimeException());
    }

    private void end(StatusRuntimeException status) {
      if (link != null) {
        book.remove(link);
        link.close(status);
      } else if (!ended) {
        commands.onError(status);
      }
      ended = true;
    }
  }
}
