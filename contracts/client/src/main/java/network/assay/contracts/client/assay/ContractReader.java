package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;

/** Calls view functions. If several endpoints are configured, two must return the same result. */
public final class ContractReader {
  private final RpcEndpoints rpc;

  public ContractReader(RpcEndpoints rpc) {
    this.rpc = rpc;
  }

  public <R> R read(Address contract, Call<R> call) {
    return read(call.toString(), contract, call);
  }

  /** Calls a view function, naming it {@code what} in error messages. */
  public <R> R read(String what, Address contract, Call<R> call) {
    return call.decode(rpc.compareCall(what, CallRequest.view(contract.hex(), call.data())));
  }

  /** Simulates a call whose result depends on its gas limit. */
  <R> R read(Address contract, Call<R> call, long gas) {
    CallRequest request = new CallRequest(null, contract.hex(), call.data(), BigInteger.ZERO, gas);
    return call.decode(rpc.compareCall(call.toString(), request));
  }

  /** Whether the view function reverts. If several endpoints are configured, two must agree. */
  boolean reverts(Address contract, Call<?> call) {
    CallRequest request = CallRequest.view(contract.hex(), call.data());
    return rpc.compareRead(call.toString(), question -> reverts(question, request));
  }

  private static boolean reverts(RpcEndpoints.Question question, CallRequest request) {
    try {
      String _ = question.node().call(request, question.blockNumber());
      return false;
    } catch (RpcException.ErrorAnswer e) {
      if (e.isRevert() && !e.isRateLimit()) {
        return true;
      }
      throw e;
    }
  }

  /** Calls a view function that older contracts lack. Returns empty if the call reverts. */
  public <R> Optional<R> readIfPresent(Address contract, Call<R> call) {
    try {
      return Optional.of(read(contract, call));
    } catch (RpcException.ErrorAnswer e) {
      if (e.isRevert() && !e.isRateLimit()) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
