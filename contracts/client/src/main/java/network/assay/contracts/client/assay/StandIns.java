package network.assay.contracts.client.assay;

import network.assay.contracts.bindings.Permit2StandIn;
import network.assay.contracts.bindings.UptoProxyStandIn;
import network.assay.contracts.client.deploy.Bytecode;

/**
 * Runtime code of mock third-party contracts, which a development chain has from genesis at the
 * real contracts' addresses. A deployment never creates them, so {@link Bytecode} omits them.
 */
public final class StandIns {
  /** The bytes that end an empty constructor in init code. The runtime code follows them. */
  private static final String CONSTRUCTOR_END = "5f80fdfe";

  /** A mock of Permit2 that supports only transfers with witness data. */
  public static final String PERMIT2 = runtime(Permit2StandIn.BINARY);

  /** A mock of x402's UptoPermit2Proxy. */
  public static final String UPTO_PROXY = runtime(UptoProxyStandIn.BINARY);

  private StandIns() {}

  private static String runtime(String initCode) {
    int end = initCode.indexOf(CONSTRUCTOR_END);
    if (end < 0) {
      throw new IllegalStateException("the compiler writes constructors in another way now");
    }
    return "0x" + initCode.substring(end + CONSTRUCTOR_END.length());
  }
}
