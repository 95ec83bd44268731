package network.assay.coordinator.client.program;

import io.grpc.StatusException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ProgramFees;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.OracleFees;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.program.JobFiles;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.InputFiles;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.oracle.inference.catalog.ProgramCatalog;

/**
 * Orders single jobs of listed programs.
 *
 * @param oracles where a paid result is fetched if its provider withholds it
 */
public record ProgramMarket(
    ConsumerClient client,
    AssayContracts contracts,
    EcdsaSigner wallet,
    List<EvidenceClient.Source> oracles) {
  private static final long CLOCK_MARGIN_S = 60;
  private static final int SIZES_MAX = 8;

  /** What one job costs, in token base units. */
  public record Price(BigInteger work, BigInteger verification) {
    public BigInteger total() {
      return work.add(verification);
    }
  }

  public ProgramManifest find(String nameOrId) {
    return find(contracts, nameOrId);
  }

  public static ProgramManifest find(AssayContracts contracts, String nameOrId) {
    List<ProgramManifest> listed = ProgramCatalog.listed(contracts);
    return listed.stream()
        .filter(ProgramCatalog.matching(nameOrId))
        .findFirst()
        .orElseThrow(() ->
            new ConsumerException(
                "UNKNOWN_PROGRAM",
                "No program \"%s\" is listed. The network has: %s."
                    .formatted(
                        nameOrId, listed.stream().map(ProgramManifest::name).limit(20).toList())));
  }

  private Committee committee() {
    return contracts.committee().committee(contracts.committee().currentEpoch());
  }

  /** The price of a job with so many units. Nothing is signed. */
  public Price quote(ProgramManifest program, int count) {
    return new Price(
        client.price(
            JobRequest.ofContainer(
                    program.order(program.job(0, count)), new TreeMap<>(), BigInteger.TEN.pow(12))
                .on(hardware(program))),
        fee(program));
  }

  /**
   * How some units are bought.
   *
   * @param job the price of each job
   */
  public record Split(int unitsPerJob, int jobs, Price job) {
    public BigInteger total() {
      return job.total().multiply(BigInteger.valueOf(jobs));
    }
  }

  /**
   * The cheapest way to buy so many units. Each provider states how many units its price buys, so
   * this asks for the price of several sizes of job.
   */
  public Split cheapest(ProgramManifest program, int count, int unitsPerJobMax) {
    List<Split> splits = new ArrayList<>();
    ConsumerException refusal = null;
    for (int size : sizes(Math.min(count, unitsPerJobMax))) {
      try {
        splits.add(new Split(size, Math.ceilDiv(count, size), quote(program, size)));
      } catch (ConsumerException e) {
        if (!e.reason().equals("NO_OFFER")) {
          throw e;
        }
        refusal = e;
      }
    }
    if (splits.isEmpty()) {
      throw Objects.requireNonNull(refusal);
    }
    return Collections.min(splits, Comparator.comparing(Split::total));
  }

  /** The largest size, and then each limit below it that a provider has. */
  private List<Integer> sizes(int largest) {
    return Stream.concat(
            Stream.of(largest),
            client.unitLimits().stream()
                .filter(limit -> limit >= 1 && limit < largest)
                .sorted(Comparator.reverseOrder())
                .limit(SIZES_MAX))
        .toList();
  }

  /** What the oracles get for one job. */
  public BigInteger fee(ProgramManifest program) {
    return BigInteger.valueOf(program.feePerOracle()).multiply(BigInteger.valueOf(committee().n()));
  }

  private static HardwareWish hardware(ProgramManifest program) {
    return new HardwareWish(List.of(), program.gpus(), 0, Long.MAX_VALUE, "", "none", 0, false);
  }

  /**
   * Makes the order that a contract will fund. A contract cannot sign, so this wallet pays the
   * oracles.
   */
  public Order prepareFor(Address contract, long callbackGas, ProgramRun.Work work)
      throws IOException {
    return client.prepare(
        prepare(
            work.program(),
            work.program().job(work.first(), work.count()),
            InputFiles.of(work.inputs()),
            work.priceMax(),
            List.of(),
            contract),
        contract,
        callbackGas);
  }

  /** Uploads the files, and gets a quote for a job that carries the oracles' fees. */
  ConsumerClient.Quote prepare(
      ProgramManifest program,
      ProgramJob job,
      InputFiles files,
      BigInteger priceMax,
      List<Address> avoided,
      Address consumer) {
    JobRequest request =
        JobRequest.ofContainer(program.order(job), files, priceMax)
            .on(hardware(program).avoiding(avoided))
            .inAllAtMost(BigInteger.ZERO);
    if (files.input().stored().values().stream().mapToLong(StoredFile::bytes).sum()
        > program.inputBytesMax()) {
      throw new ConsumerException(
          "INPUT_SIZE",
          "The program takes at most %,d bytes of input.".formatted(program.inputBytesMax()));
    }
    client.sendFiles(request);
    // Whoever sees the fees can send them, so one job always has the same ones within half their
    // life.
    long halfS = OracleFees.VALID_S / 2;
    long validBefore =
        (contracts.rpc().heads().poll().timestampS() - CLOCK_MARGIN_S) / halfS * halfS
            + OracleFees.VALID_S;
    var unsigned =
        new ProgramFees(
            contracts,
            program,
            job,
            ContentRoot.of(request.input()),
            consumer,
            new OracleFees(wallet.address(), validBefore, List.of()));
    var fees =
        new OracleFees(
            wallet.address(),
            validBefore,
            committee().keys().stream()
                .map(oracle ->
                    wallet.sign(
                        unsigned.transfer(oracle).digest(contracts.deployment().tokenDomain())))
                .toList());
    return client.quote(request.running(program.order(job.withFee(fees.toText()))));
  }

  /** Writes a paid job's units below the folder. Returns false if nobody has served them yet. */
  boolean fetch(JobStatus order, Path folder) throws IOException {
    Optional<FilePackage.Result> listing = client.resultListing(order.orderHash());
    if (listing.isEmpty()) {
      return false;
    }
    try {
      client.result(order.orderHash()).orElseThrow().write(folder, "");
      return true;
    } catch (ConsumerException _) {
      return recover(Long.parseUnsignedLong(order.newest().jobId()), listing.get(), folder);
    }
  }

  private boolean recover(long jobId, FilePackage.Result result, Path folder) throws IOException {
    var caller =
        new EvidenceClient.Caller(
            wallet,
            contracts.panel().domain(),
            jobId,
            contracts.committee().committee(contracts.epochOf(jobId)),
            contracts.rpc().heads().poll().timestampS());
    JobFiles units = new JobFiles(folder.resolve("units"));
    for (EvidenceClient.Source oracle : oracles) {
      try (EvidenceClient evidence = EvidenceClient.connect(oracle, caller)) {
        for (ContainerEvidence.File file : result.evidence().files()) {
          FileRef unit = new FileRef(file.bytes(), file.root());
          evidence.programs().download(unit, units);
          Files.move(
              units.path(unit), folder.resolve(file.path()), StandardCopyOption.REPLACE_EXISTING);
        }
        return true;
      } catch (StatusException _) {
        // Another oracle may have them.
      }
    }
    return false;
  }
}
