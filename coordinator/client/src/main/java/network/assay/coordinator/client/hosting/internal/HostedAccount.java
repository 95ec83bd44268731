package network.assay.coordinator.client.hosting.internal;

import java.math.BigInteger;
import java.time.InstantSource;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.workload.RequestRefused;

/** What a coordinator provides for one hosted key. */
public interface HostedAccount {
  Deployment deployment();

  /** The key's own account, which pays. */
  EcdsaSigner signer();

  /** The salt of its sessions, which tells other replicas whose they are. */
  long sessionSalt();

  InferenceTier lowestTier();

  InstantSource clock();

  Market market();

  HostedLedger ledger();

  /** The listed model that a buyer means by this name or id. */
  Optional<ListedModel> model(String nameOrId);

  /** The account's dollars on chain, in base units. Empty if they cannot be read. */
  Optional<BigInteger> tokens();

  /** Those dollars, and what is left in the sessions of all replicas. */
  BigInteger balance();

  /** What a client may see of any failure. */
  RequestRefused refusal(RuntimeException failure);
}
