package network.assay.agent.app.link;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** A channel to a server whose address can change. It never leaves a working connection. */
public final class MovingChannel extends ManagedChannel {
  private final Supplier<Endpoint> address;
  private final Function<Endpoint, ManagedChannel> opener;
  private Endpoint openedAt;
  private volatile ManagedChannel channel;

  public MovingChannel(Supplier<Endpoint> address, Function<Endpoint, ManagedChannel> opener) {
    this.address = address;
    this.opener = opener;
    this.openedAt = address.get();
    this.channel = opener.apply(openedAt);
  }

  @Override
  public synchronized <Q, R> ClientCall<Q, R> newCall(
      MethodDescriptor<Q, R> method, CallOptions options) {
    Endpoint current = address.get();
    if (!current.equals(openedAt)
        && !isShutdown()
        && channel.getState(false) != ConnectivityState.READY) {
      ManagedChannel previous = channel;
      channel = opener.apply(current);
      openedAt = current;
      previous.shutdownNow();
    }
    return channel.newCall(method, options);
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  @Override
  public void resetConnectBackoff() {
    channel.resetConnectBackoff();
  }

  @Override
  public synchronized ManagedChannel shutdown() {
    channel.shutdown();
    return this;
  }

  @Override
  public synchronized ManagedChannel shutdownNow() {
    channel.shutdownNow();
    return this;
  }

  @Override
  public boolean isShutdown() {
    return channel.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return channel.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return channel.awaitTermination(timeout, unit);
  }
}
