package network.assay.contracts.service.wallet;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.TeamDollarAbi;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.service.ConfigProblem;

/** The single-use invitations of a test dollar that only the network's team mints. */
public record Invitations(Chain chain) {
  private static final String CONTRACT = "TeamDollar";

  /** What the holder of an invitation signs with it. Domain: the token. */
  public record Redemption(Address recipient) implements TypedStruct {
    private static final StructType TYPE = StructType.of("Redemption(address recipient)");

    @Override
    public StructType type() {
      return TYPE;
    }

    @Override
    public Object[] values() {
      return new Object[] {recipient};
    }
  }

  public Invitations {
    if (!exist(chain.deployment())) {
      throw new ConfigProblem(
          chain.hasFreeDollar()
              ? "This network has no invitations. Get test dollars with assay wallet faucet."
              : "This network has no invitations. Get its token from the issuer.");
    }
  }

  public static boolean exist(Deployment at) {
    return at.find(CONTRACT).isPresent();
  }

  public Address minter() {
    return read(TeamDollarAbi.minter());
  }

  /** The call that names a successor. The token of an older release has no such function. */
  public Call<?> setMinter(Address successor) {
    Call<?> call = TeamDollarAbi.setMinter(successor);
    String token = chain.deployment().token().hex();
    String selector = call.data().substring(2, 10);
    if (!chain.rpc().read("the token's code", node -> node.code(token)).contains(selector)) {
      throw new ConfigProblem(
          "This network's token is from release 0.6.0 or older, so its minter cannot change. Only a new network has one that can.");
    }
    return call;
  }

  public void requireMinter(Address account) {
    Address minter = minter();
    if (!minter.equals(account)) {
      throw new ConfigProblem(
          "Only the team's account %s mints this network's dollars. Ask it for an invitation, and run assay wallet redeem CODE."
              .formatted(minter));
    }
  }

  /** The amount that an invitation gives now, or 0. */
  public BigInteger worth(Address invitation) {
    var found = read(TeamDollarAbi.invitationOf(invitation));
    boolean isValid = found.amount().signum() > 0 && chain.nowS() <= found.expiresAt();
    return isValid ? found.amount() : BigInteger.ZERO;
  }

  public TxIntent invite(String id, List<Address> invitations, BigInteger amount, long expiresAtS) {
    return call(id, TeamDollarAbi.invite(invitations, amount, expiresAtS));
  }

  public TxIntent redeem(String id, Address recipient, Signature signature) {
    return call(id, TeamDollarAbi.redeem(recipient, signature.toArray()));
  }

  private TxIntent call(String id, Call<?> call) {
    return TxIntent.call(id, chain.deployment().token(), call.data());
  }

  private <R> R read(Call<R> call) {
    return new ContractReader(chain.rpc()).read(chain.deployment().token(), call);
  }
}
