package network.assay.testchain.devnet;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.LoadedAgent;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Oracles;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Ticket;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Fail;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Opening;
import network.assay.contracts.protocol.TelemetryNonce;

/**
 * A provider that sees which rows were sampled, withholds the opening and calls {@code fail}, in
 * the hope of leaving with its stake.
 */
public final class EscapingCheat implements Oracles {
  private final Ports honest;
  private final DeviceSigner signer;

  /** The jobs that it has not yet escaped from. */
  private final Map<Long, Ticket> tickets = new ConcurrentHashMap<>();

  private EscapingCheat(Ports honest, LoadedAgent config) {
    this.honest = honest;
    this.signer =
        new DeviceSigner(config.deviceKey(), config.deployment().markets(), honest.journal());
  }

  /** Wraps the ports of the agent that has this configuration file. It runs a coarser model. */
  public static UnaryOperator<Ports> of(Path agentConfig) {
    return ports -> {
      EscapingCheat cheat = new EscapingCheat(ports, AgentSettings.load(agentConfig, Map.of()));
      return Dishonesty.coarserModel()
          .apply(ports)
          .withOracles(cheat)
          .withAcceptance(ticket -> {
            cheat.tickets.put(ticket.jobId(), ticket);
            return ports.acceptance().decline(ticket);
          });
    };
  }

  @Override
  public void opening(Committee committee, Address oracle, Signed<Opening> opening, byte[] content)
      throws PortException {
    Ticket ticket = tickets.remove(opening.message().jobId());
    if (ticket == null) {
      return;
    }
    try {
      Fail excuse = new Fail(ticket.jobId(), Keccak.hashUtf8("hardware failure"));
      honest.chain().fail(ticket, signer.fail(excuse));
    } catch (PortException e) {
      tickets.put(ticket.jobId(), ticket);
      throw e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public List<Signed<DrawReveal>> unopened(Committee committee, Address oracle, long jobId) {
    return List.of();
  }

  @Override
  public Signed<TelemetryNonce> nonce(Committee committee, Address oracle, long jobId)
      throws PortException {
    return honest.oracles().nonce(committee, oracle, jobId);
  }

  @Override
  public void telemetry(Committee committee, Address oracle, EvidenceBundle.SignedBatch batch)
      throws PortException {
    honest.oracles().telemetry(committee, oracle, batch);
  }

  @Override
  public Signed<Ack> bundle(Committee committee, Address oracle, long jobId, byte[] bundle)
      throws PortException {
    return honest.oracles().bundle(committee, oracle, jobId, bundle);
  }

  @Override
  public Signed<DrawReveal> certificate(
      Committee committee, Address oracle, long jobId, Bytes32 bundleHash, List<Signed<Ack>> acks)
      throws PortException {
    return honest.oracles().certificate(committee, oracle, jobId, bundleHash, acks);
  }
}
