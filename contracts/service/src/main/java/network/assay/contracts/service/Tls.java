package network.assay.contracts.service;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.function.Predicate;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import network.assay.contracts.protocol.Bytes32;

/**
 * Builds gRPC's TLS 1.3 contexts for connections to and between our nodes. A peer is identified by
 * its pin, the hash of its public key. The contexts are for grpc-netty-shaded.
 */
public final class Tls {
  private static final String PROTOCOL = "TLSv1.3";

  private Tls() {}

  /** A server that accepts only clients with a trusted key, for connections between oracles. */
  public static SslContext serverForPeers(NodeCertificate own, Predicate<Bytes32> isTrusted) {
    return server(own, isTrusted, ClientAuth.REQUIRE);
  }

  /**
   * A server that also accepts clients without a certificate, such as agents, which sign their
   * messages instead. If a client presents a certificate, it must be trusted. {@link PeerPin} shows
   * whether a client presented one.
   */
  public static SslContext serverForAll(NodeCertificate own, Predicate<Bytes32> isTrusted) {
    return server(own, isTrusted, ClientAuth.OPTIONAL);
  }

  private static SslContext server(
      NodeCertificate own, Predicate<Bytes32> isTrusted, ClientAuth clientAuth) {
    return build(
        GrpcSslContexts.configure(SslContextBuilder.forServer(keyManagers(own)), SslProvider.JDK)
            .clientAuth(clientAuth)
            .trustManager(new PinnedTrust(isTrusted)));
  }

  /** A client that presents its own key and accepts only the server with this pin. */
  public static SslContext clientTo(Bytes32 serverPin, NodeCertificate own) {
    return clientTo(serverPin::equals, own);
  }

  /**
   * A client that presents its own key and tests the server's pin at each handshake, because the
   * committee may rotate while the channel is in use.
   */
  public static SslContext clientTo(Predicate<Bytes32> isTrusted, NodeCertificate own) {
    return build(
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            .keyManager(keyManagers(own))
            .trustManager(new PinnedTrust(isTrusted)));
  }

  /** A client without a certificate that accepts only the server with this pin. */
  public static SslContext anonymousClientTo(Bytes32 serverPin) {
    return anonymousClientTo(serverPin::equals);
  }

  /** A client without a certificate that accepts any server with a trusted pin. */
  public static SslContext anonymousClientTo(Predicate<Bytes32> isTrusted) {
    return build(
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            .trustManager(new PinnedTrust(isTrusted)));
  }

  /**
   * Wraps the node's key in an in-memory key store. The store's password protects nothing, so key
   * derivation uses one round. The default of 10,000 would dominate the cost of a TLS context.
   */
  private static KeyManagerFactory keyManagers(NodeCertificate own) {
    char[] password = "assay".toCharArray();
    try {
      // Java's key store needs the algorithm name "EC", as in the certificate. Bouncy Castle names
      // it "ECDSA" for a key read from a file, so convert the key.
      PrivateKey key =
          KeyFactory.getInstance("EC")
              .generatePrivate(new PKCS8EncodedKeySpec(own.key().getEncoded()));
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setEntry(
          "node",
          new KeyStore.PrivateKeyEntry(key, new Certificate[] {own.certificate()}),
          new KeyStore.PasswordProtection(
              password, "PBEWithHmacSHA256AndAES_256", new PBEParameterSpec(new byte[16], 1)));
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, password);
      return factory;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("Cannot use this node's TLS key: " + e.getMessage(), e);
    }
  }

  private static SslContext build(SslContextBuilder builder) {
    try {
      return builder.protocols(PROTOCOL).build();
    } catch (SSLException e) {
      throw new IllegalStateException("cannot set up TLS: " + e.getMessage(), e);
    }
  }
}
