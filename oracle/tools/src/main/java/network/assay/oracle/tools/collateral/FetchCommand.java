package network.assay.oracle.tools.collateral;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import network.assay.oracle.collateral.CollateralCache;
import network.assay.oracle.collateral.CollateralException;
import network.assay.oracle.collateral.CollateralItem;
import network.assay.oracle.collateral.service.AmdKds;
import network.assay.oracle.collateral.service.Backoff;
import network.assay.oracle.collateral.service.EvidenceQuestions;
import network.assay.oracle.collateral.service.IntelPcs;
import network.assay.oracle.collateral.service.NvidiaServices;
import network.assay.oracle.collateral.service.Question;
import network.assay.oracle.collateral.service.ServiceEndpoints;
import network.assay.oracle.collateral.service.ServiceHttp;
import network.assay.oracle.tools.attest.EvidenceFileVerifier;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.compose.CollateralNeeds;
import network.assay.oracle.verify.attest.compose.Need;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Downloads collateral from the vendors. No other collateral command uses the network. */
@Command(
    name = "fetch",
    description = "Download collateral from the vendors' services into the cache.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:All requested items are in the cache.",
      "2:A service returned an error or timed out. Earlier downloads are kept.",
      "3:The arguments are invalid."
    })
final class FetchCommand implements Callable<Integer> {
  private static final ServiceEndpoints VENDORS = ServiceEndpoints.vendors();

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private CacheOptions options = new CacheOptions();

  @Option(
      names = "--tdx",
      paramLabel = "FMSPC",
      description = "Fetch Intel TDX's TCB info, TD QE identity and root CRL.")
  private List<String> tdx = List.of();

  @Option(
      names = "--sgx",
      paramLabel = "FMSPC",
      description = "Fetch Intel SGX's TCB info, QE identity and root CRL.")
  private List<String> sgx = List.of();

  @Option(
      names = "--ca",
      paramLabel = "CA",
      description =
          "CA whose PCK CRL is fetched for --tdx and --sgx: ${COMPLETION-CANDIDATES}. "
              + "Default: both.")
  private List<IntelPcs.Ca> cas = List.of();

  @Option(
      names = "--amd",
      paramLabel = "PRODUCT",
      description =
          "Fetch AMD's certificate chain and CRL for a product: ${COMPLETION-CANDIDATES}.")
  private List<AmdKds.Product> amd = List.of();

  @Option(
      names = "--signer",
      description = "AMD signing key: ${COMPLETION-CANDIDATES}. Default: vcek.")
  private AmdKds.Signer signer = AmdKds.Signer.vcek;

  @Option(
      names = "--chip",
      paramLabel = "PRODUCT:CHIPID:BL,TEE,SNP,UCODE[,FMC]",
      description = "Fetch the certificate of one AMD chip at one TCB level.")
  private List<String> chips = List.of();

  @Option(
      names = "--rim",
      paramLabel = "ID",
      description = "Fetch an NVIDIA reference integrity manifest.")
  private List<String> rims = List.of();

  @Option(
      names = "--evidence",
      paramLabel = "FILE",
      description =
          "Fetch everything that this evidence needs, including OCSP responses with a fresh"
              + " nonce.")
  private List<Path> evidence = List.of();

  @Option(
      names = "--chain",
      paramLabel = "FILE",
      description = "Certificate chain of a GPU or switch whose --evidence is a bare report.")
  private List<Path> chains = List.of();

  @Option(
      names = "--intel-url",
      paramLabel = "URL",
      description = "URL of Intel's PCS or a cache of it.")
  private URI intel = VENDORS.intel();

  @Option(
      names = "--intel-root-crl-url",
      paramLabel = "URL",
      description = "URL of Intel's root CRL, in DER.")
  private URI intelRootCrl = VENDORS.intelRootCrl();

  @Option(
      names = "--amd-url",
      paramLabel = "URL",
      description = "URL of AMD's KDS or a cache of it.")
  private URI amdUrl = VENDORS.amd();

  @Option(
      names = "--rim-url",
      paramLabel = "URL",
      description = "URL of NVIDIA's RIM service or a cache of it.")
  private URI rimUrl = VENDORS.nvidiaRim();

  @Option(names = "--ocsp-url", paramLabel = "URL", description = "URL of NVIDIA's OCSP responder.")
  private URI ocspUrl = VENDORS.nvidiaOcsp();

  @Override
  public Integer call() {
    ServiceEndpoints at;
    try {
      at = new ServiceEndpoints(intel, intelRootCrl, amdUrl, rimUrl, ocspUrl);
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
    try (ServiceHttp http = new ServiceHttp(Backoff.defaults())) {
      return options.withCache(cache -> fetch(questions(http, at), cache));
    }
  }

  private int fetch(List<Question> questions, CollateralCache cache) {
    if (questions.isEmpty()) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "Give what to fetch: --evidence, --tdx, --sgx, --amd, --chip or --rim.");
    }
    Instant now = Instant.now();
    List<CollateralCache.Entry> kept = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (Question question : questions) {
      try {
        question.ask(notes).forEach(item -> kept.add(cache.put(item, now)));
      } catch (CollateralException e) {
        notes.add("not fetched: " + e.getMessage());
      }
    }
    options.print(kept, notes, now);
    return notes.isEmpty() ? CacheOptions.DONE : CacheOptions.UNANSWERED;
  }

  private List<Question> questions(ServiceHttp http, ServiceEndpoints at) {
    InstantSource clock = InstantSource.system();
    IntelPcs pcs = new IntelPcs(http, at, clock);
    AmdKds kds = new AmdKds(http, at, clock);
    NvidiaServices nvidia = new NvidiaServices(http, at, clock);
    List<Question> questions = new ArrayList<>();
    intel(questions, pcs, IntelPcs.Tee.TDX, tdx);
    intel(questions, pcs, IntelPcs.Tee.SGX, sgx);
    if (!questions.isEmpty()) {
      questions.add(notes -> pcs.rootCrl());
      List<IntelPcs.Ca> both = List.of(IntelPcs.Ca.PLATFORM, IntelPcs.Ca.PROCESSOR);
      (cas.isEmpty() ? both : cas).forEach(ca -> questions.add(notes -> pcs.pckCrl(ca)));
    }
    for (AmdKds.Product product : amd) {
      questions.add(notes -> List.of(kds.chain(signer, product)));
      questions.add(notes -> List.of(kds.crl(signer, product)));
    }
    chips.forEach(chip -> questions.add(notes -> List.of(chip(kds, chip))));
    rims.forEach(id -> questions.add(notes -> List.of(nvidia.rim(id))));
    for (Path file : evidence) {
      new EvidenceQuestions(http, at, clock)
          .of(needs(file), String.valueOf(file.getFileName()), questions);
    }
    return questions;
  }

  private Set<Need> needs(Path file) {
    try {
      EvidenceFileVerifier reader = new EvidenceFileVerifier();
      Set<Need> needs = new LinkedHashSet<>(CollateralNeeds.of(reader.evidence(file, chains)));
      reader.otherEvidence(file, chains).forEach(other -> needs.addAll(CollateralNeeds.of(other)));
      return needs;
    } catch (AttestException e) {
      throw new CollateralException(e.reason(), e.got() + " in " + file, e.want(), e);
    }
  }

  private static void intel(
      List<Question> questions, IntelPcs pcs, IntelPcs.Tee tee, List<String> fmspcs) {
    fmspcs.forEach(fmspc -> questions.add(notes -> pcs.tcbInfo(tee, fmspc)));
    if (!fmspcs.isEmpty()) {
      questions.add(notes -> pcs.qeIdentity(tee));
    }
  }

  private static CollateralItem chip(AmdKds kds, String text) {
    String want = "PRODUCT:CHIPID:BL,TEE,SNP,UCODE[,FMC]";
    String[] parts = text.split(":", 4);
    String[] tcb = parts.length == 3 ? parts[2].split(",", 6) : new String[0];
    if (tcb.length < 4 || tcb.length > 5) {
      throw new CollateralException("WRONG_CHIP", text, want);
    }
    try {
      return kds.chip(
          AmdKds.Product.valueOf(parts[0]),
          HexFormat.of().parseHex(parts[1]),
          new AmdKds.Tcb(
              Integer.parseInt(tcb[0]),
              Integer.parseInt(tcb[1]),
              Integer.parseInt(tcb[2]),
              Integer.parseInt(tcb[3]),
              tcb.length == 5 ? Integer.parseInt(tcb[4]) : -1));
    } catch (IllegalArgumentException e) {
      throw new CollateralException("WRONG_CHIP", text, want, e);
    }
  }
}
