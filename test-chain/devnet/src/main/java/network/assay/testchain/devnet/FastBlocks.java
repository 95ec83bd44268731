package network.assay.testchain.devnet;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.rpc.RpcEndpoints;

/**
 * Makes a running Anvil mine several blocks a second. Its own interval cannot be changed to less
 * than a second.
 */
public final class FastBlocks implements AutoCloseable {
  public static final int PER_SECOND = 5;

  private final RpcEndpoints chain;
  private final ScheduledExecutorService miner = Executors.newSingleThreadScheduledExecutor();

  public FastBlocks(RpcEndpoints chain) {
    this(chain, PER_SECOND);
  }

  public FastBlocks(RpcEndpoints chain, int perSecond) {
    this.chain = chain;
    call("evm_setIntervalMining", List.of(0));
    var _ =
        miner.scheduleAtFixedRate(
            () -> call("evm_mine", List.of()), 0, 1_000 / perSecond, TimeUnit.MILLISECONDS);
  }

  private void call(String method, List<?> parameters) {
    var _ = chain.read(method, node -> node.callOptional(method, parameters, done -> done));
  }

  /** The chain returns to one block a second. */
  @Override
  public void close() {
    miner.close();
    call("evm_setIntervalMining", List.of(1));
  }
}
