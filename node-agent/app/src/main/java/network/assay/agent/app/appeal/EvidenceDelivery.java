package network.assay.agent.app.appeal;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import network.assay.agent.app.job.KeptJob;
import network.assay.agent.app.job.SampleOpening;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.app.link.Wire;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.dispute.EvidenceFiles;
import network.assay.contracts.service.dispute.Reveals;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.EvidenceList;
import network.assay.contracts.wire.EvidencePart;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.SignedStruct;

/**
 * Uploads a disputed job's evidence to its panel and its committee, and opens every sample that one
 * of them knows. One honest recipient is enough, because each passes the file on to the panel.
 */
final class EvidenceDelivery {
  private static final int RECIPIENTS_AT_ONCE = 16;

  private final AssayContracts contracts;
  private final EcdsaSigner device;
  private final Supplier<Map<Address, Endpoint>> oracles;
  private final Map<Long, Delivery> deliveries = new ConcurrentHashMap<>();

  /** No oracle has the evidence yet. The next round tries again. */
  static final class Undelivered extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Undelivered(String message) {
      super(message);
    }
  }

  /** One job's file, which is written again when another member's sample becomes known. */
  private final class Delivery {
    private final Committee committee;
    private final Map<Address, SignedStruct> reveals = new TreeMap<>();
    private List<EvidencePart> parts = List.of();

    Delivery(Committee committee) {
      this.committee = committee;
    }

    synchronized List<SignedStruct> reveals() {
      return List.copyOf(reveals.values());
    }

    synchronized void learn(KeptJob job, List<SignedStruct> found) {
      int before = reveals.size();
      Reveals.byMember(
              found, job.ticket().jobId(), committee, contracts.deployment().committeeDomain())
          .forEach(reveals::putIfAbsent);
      if (reveals.size() > before) {
        parts = List.of();
      }
    }

    synchronized List<EvidencePart> parts(KeptJob job) {
      if (parts.isEmpty()) {
        parts = EvidenceFiles.parts(file(job, reveals()));
      }
      return parts;
    }
  }

  EvidenceDelivery(
      AssayContracts contracts, EcdsaSigner device, Supplier<Map<Address, Endpoint>> oracles) {
    this.contracts = contracts;
    this.device = device;
    this.oracles = oracles;
  }

  void retain(Set<Long> jobIds) {
    deliveries.keySet().retainAll(jobIds);
  }

  /** One round. A recipient that already lists the current file gets no upload. */
  void deliver(KeptJob job, Case open, long nowS) {
    if (job.certificate().isEmpty() || job.bundle().isEmpty()) {
      return; // The work was never certified, so there is nothing to open.
    }
    long jobId = job.ticket().jobId();
    Delivery delivery = delivery(job);
    job.reveals().forEach(reveal -> delivery.learn(job, List.of(Wire.signed(reveal))));
    EvidenceClient.Caller caller =
        new EvidenceClient.Caller(
            device, contracts.panel().domain(), jobId, delivery.committee, nowS);
    List<Address> members = contracts.panel().members(jobId, open);
    List<Optional<String>> problems =
        oracles.get().entrySet().stream()
            .filter(each ->
                members.contains(each.getKey()) || delivery.committee.indexOf(each.getKey()) >= 0)
            .map(each ->
                new EvidenceClient.Source(
                    each.getKey(), each.getValue().host(), each.getValue().port()))
            .gather(
                Gatherers.mapConcurrent(
                    RECIPIENTS_AT_ONCE, source -> send(job, delivery, source, caller)))
            .toList();
    if (problems.stream().allMatch(Optional::isPresent)) {
      throw new Undelivered(
          "No oracle has taken the evidence yet, and a panel that sees none rules FRAUD. Check that \"oracles\" lists the committee and the panel "
              + members
              + ". "
              + problems.stream().flatMap(Optional::stream).findFirst().orElse(""));
    }
  }

  private Delivery delivery(KeptJob job) {
    Delivery known = deliveries.get(job.ticket().jobId());
    if (known == null) {
      known = new Delivery(contracts.committee().committee(job.facts().epoch()));
      deliveries.put(job.ticket().jobId(), known);
    }
    return known;
  }

  /** Returns the problem, if the recipient does not have the file afterwards. */
  private static Optional<String> send(
      KeptJob job, Delivery delivery, EvidenceClient.Source to, EvidenceClient.Caller caller) {
    try (EvidenceClient client = EvidenceClient.connect(to, caller)) {
      EvidenceList list = client.list(delivery.reveals());
      delivery.learn(job, list.getDrawRevealsList());
      List<EvidencePart> parts = delivery.parts(job);
      if (!list.getFileHashesList().contains(parts.getFirst().getFileHash())) {
        job.sendFiles(delivery.committee, to.oracle(), seeds(delivery.reveals()));
        client.upload(parts);
      }
      return Optional.empty();
    } catch (PortException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (StatusException e) {
      return Optional.of(EvidenceClient.describe(e));
    }
  }

  private static byte[] file(KeptJob job, List<SignedStruct> reveals) {
    byte[] bundle = job.bundle().orElseThrow();
    AckCertificate certificate =
        AckCertificate.newBuilder()
            .setJobId(job.ticket().jobId())
            .setBundleHash(ByteString.copyFrom(EvidenceBundle.hash(bundle).toArray()))
            .addAllAcks(job.certificate().stream().map(Wire::signed).toList())
            .build();
    List<Bytes32> seeds = seeds(reveals);
    List<OpeningMessage> openings =
        (seeds.isEmpty() ? List.<SampleOpening>of() : job.openings(seeds))
            .stream()
                .map(opening ->
                    OpeningMessage.newBuilder()
                        .setOpening(Wire.signed(opening.signed()))
                        .setContent(ByteString.copyFrom(opening.content()))
                        .build())
                .toList();
    return EvidenceFiles.write(bundle, certificate, reveals, openings);
  }

  private static List<Bytes32> seeds(List<SignedStruct> reveals) {
    return reveals.stream()
        .map(reveal -> DrawReveal.fromWords(reveal.getWords().toByteArray()).drawSeed())
        .distinct()
        .toList();
  }
}
