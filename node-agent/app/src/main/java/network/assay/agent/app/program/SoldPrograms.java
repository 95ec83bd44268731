package network.assay.agent.app.program;

import io.grpc.Status;
import io.grpc.StatusException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import network.assay.agent.app.chain.ChainTransactions;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.app.link.GrpcOracles;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.container.Programs;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ProgramFees;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.OracleFees;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.program.JobFiles;

/** The chain, the oracles and the disk behind a provider's programs. */
public record SoldPrograms(
    Map<Bytes32, ProgramManifest> manifests,
    Path folder,
    AssayContracts contracts,
    ChainTransactions transactions,
    GrpcOracles oracles,
    EcdsaSigner device,
    Supplier<Set<Bytes32>> revoked,
    BaseModels models,
    int unitsPerJob)
    implements Programs {
  @Override
  public boolean isRevoked(Bytes32 program) {
    return revoked.get().contains(program);
  }

  @Override
  public boolean isReady(Bytes32 program) {
    return models.has(Objects.requireNonNull(manifests.get(program)));
  }

  @Override
  public Optional<String> engage(long jobId, Order order, JobSpec spec)
      throws IOException, InterruptedException {
    try {
      if (isRevoked(spec.readiness())) {
        return Optional.of("UNKNOWN_PROGRAM: The governor has revoked the program.");
      }
      ProgramFees fees =
          ProgramFees.of(
              contracts, Objects.requireNonNull(manifests.get(spec.readiness())), order, spec);
      Committee committee = contracts.committee().committee(contracts.market().job(jobId).epoch());
      List<Address> paid = committee.keys().stream().filter(fees::isPaid).toList();
      List<Address> unpaid =
          those(
              committee.keys(),
              oracle ->
                  !paid.contains(oracle) && reruns(committee, oracle, jobId, spec.readiness()));
      if (paid.size() + unpaid.size() < committee.quorum()) {
        return Optional.of(
            "UNKNOWN_PROGRAM: Only %d oracles can re-run the program now, but it needs %d."
                .formatted(paid.size() + unpaid.size(), committee.quorum()));
      }
      // With only 2f+1 paid, one oracle that withholds its acknowledgement would void the job.
      boolean enough =
          fees.fees().signatures().size() == committee.n()
              && those(unpaid, oracle -> pay(fees, committee, oracle)).size() == unpaid.size();
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return enough
          ? Optional.empty()
          : Optional.of("FEE_UNPAID: The payer's wallet did not pay the oracles' fees.");
    } catch (RpcException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static List<Address> those(List<Address> all, Predicate<Address> slowTest) {
    return all.stream()
        .gather(
            Gatherers.mapConcurrent(
                Committee.SIZE_MAX, oracle -> Optional.of(oracle).filter(slowTest)))
        .flatMap(Optional::stream)
        .toList();
  }

  private boolean reruns(Committee committee, Address oracle, long jobId, Bytes32 program) {
    try (EvidenceClient client = connect(committee, oracle, jobId)) {
      return client.programs().reruns(program);
    } catch (StatusException _) {
      return false;
    }
  }

  private boolean pay(ProgramFees fees, Committee committee, Address oracle) {
    OracleFees.Transfer fee = fees.transfer(oracle);
    try {
      transactions.send(
          "fee/" + fee.nonce(),
          id ->
              contracts
                  .money()
                  .transferWithAuthorization(
                      id, fee.words(), fees.fees().signatures().get(committee.indexOf(oracle))));
      return true;
    } catch (PortException _) {
      return fees.isPaid(oracle);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void send(
      Committee committee, Address oracle, long jobId, List<FileRef> files, UnitTask.Source source)
      throws IOException {
    try (EvidenceClient client = connect(committee, oracle, jobId)) {
      client.programs().upload(files, source);
    } catch (StatusException e) {
      throw new IOException(EvidenceClient.describe(e), e);
    } catch (RpcException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private EvidenceClient connect(Committee committee, Address oracle, long jobId)
      throws StatusException {
    Endpoint at =
        Optional.ofNullable(oracles.endpoints().get(oracle))
            .orElseThrow(() ->
                Status.UNAVAILABLE
                    .withDescription("The configuration has no address for it.")
                    .asException());
    return EvidenceClient.connect(
        new EvidenceClient.Source(oracle, at.host(), at.port()),
        new EvidenceClient.Caller(
            device,
            contracts.panel().domain(),
            jobId,
            committee,
            contracts.rpc().heads().latest().timestampS()));
  }

  @Override
  public void keep(long jobId, FileRef file, UnitTask.Source source) throws IOException {
    JobFiles files = JobFiles.of(folder, jobId);
    if (!files.has(file)) {
      try (InputStream in = source.open(file)) {
        files.put(file, in);
      }
    }
  }

  @Override
  public InputStream open(long jobId, FileRef file) throws IOException {
    return JobFiles.of(folder, jobId).open(file);
  }

  @Override
  public void forget(long jobId) throws IOException {
    JobFiles.of(folder, jobId).delete();
  }
}
