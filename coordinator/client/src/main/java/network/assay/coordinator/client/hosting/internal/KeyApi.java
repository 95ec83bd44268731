package network.assay.coordinator.client.hosting.internal;

import java.lang.reflect.Constructor;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The proxy's APIs for one hosted key, without any files. Thread-safe. */
public interface KeyApi extends AutoCloseable {
  /**
   * One HTTP request.
   *
   * @param audit its Assay-Audit header
   */
  record Request(
      String method,
      String rawPath,
      Map<String, String> query,
      Optional<String> audit,
      Supplier<byte[]> body) {}

  /** The implementation is not public, because a release would freeze it as a part of the SDK. */
  static KeyApi open(HostedAccount account) {
    try {
      Constructor<? extends KeyApi> constructor =
          Class.forName("network.assay.coordinator.client.inference.HostedClient")
              .asSubclass(KeyApi.class)
              .getDeclaredConstructor(HostedAccount.class);
      constructor.setAccessible(true);
      return constructor.newInstance(account);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("The client of a hosted key cannot be created.", e);
    }
  }

  /** Sends the response or its error, and returns whether the request has bought something. */
  boolean serve(Request request, ResponseChannel response);

  /** Whether it has a session to use or to close. */
  boolean hasSessions();

  /** Leaves the sessions open. The coordinator ends those whose replica has stopped. */
  @Override
  void close();
}
