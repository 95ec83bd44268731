package network.assay.oracle.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkOptions;
import network.assay.contracts.service.network.OnChainOption;
import network.assay.contracts.support.PrintableText;
import network.assay.oracle.inference.sealed.EnclaveProof;
import network.assay.oracle.inference.sealed.ProofFolder;
import network.assay.oracle.tools.attest.PolicyOptions;
import network.assay.oracle.verify.receipt.ReceiptVerdict;
import network.assay.oracle.verify.receipt.ReceiptVerifier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Verifies receipts. Exits with 0 if accepted, 1 if rejected, 2 if undecided, 3 if unusable. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    version = AssayVersion.TEXT,
    description = {
      "Verify the receipts of jobs or inference responses.",
      "Signatures, the Merkle path and digests are checked offline. With --on-chain, the "
          + "receipt is also checked on chain. Name the network that you trust with "
          + "--network, --deployment or --committee.",
      "With --attestation-policy, a sealed receipt's evidence proves its hardware, application "
          + "and weights offline. Without evidence, it needs a certified window on chain.",
      "For several receipts, the exit code is the worst one in the order 1, 3, 2, 0, and "
          + "--json prints a list."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Every check passed, and the committee belongs to the trusted network, or the policy "
          + "accepts the TEE.",
      "1:A check failed. Its name is printed.",
      "2:Undecided: no trusted network was given, or the chain could not be read. "
          + "Also an unaudited inference receipt without --on-chain, or a wrong command line.",
      "3:The file is not a receipt, or the network or committee is unusable."
    })
final class VerifyCommand implements Callable<Integer> {

  private static final int BOOK_BYTES_MAX = 4 << 20;
  private static final long ANY_CHAIN = 1;

  /**
   * Exit codes from worst to best. With several receipts, the command exits with the worst code, so
   * that an unusable file (3) does not hide a rejection (1).
   */
  private static final List<Integer> WORST_FIRST = List.of(1, 3, 2, 0);

  /**
   * The committee, address book and RPC endpoints that the user trusts.
   *
   * @param endpoints empty for an offline check
   */
  private record Trust(
      @Nullable Bytes32 committee, Optional<Deployment> book, List<URI> endpoints) {}

  /** The exit code for one receipt, and what {@code --json} prints for it. */
  private record Result(int code, Map<String, Object> json) {}

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "RECEIPT",
      arity = "1..*",
      description = "A receipt's file or URL, or a file with a paid x402 response or stream.")
  private List<String> files = List.of();

  @Option(
      names = "--request",
      paramLabel = "FILE",
      description =
          "The JSON request that you sent, to compare with the signed prompt and model id.")
  private @Nullable Path request;

  @Option(
      names = "--committee",
      paramLabel = "DIGEST",
      description = "Epoch digest of the committee that you trust (0x…).")
  private @Nullable String committee;

  @Option(
      names = "--show-text",
      description = "Print an inference receipt's signed request and output, if it has them.")
  private boolean showText;

  @Mixin private NetworkOptions trusted = new NetworkOptions();
  @Mixin private OnChainOption onChain = new OnChainOption();
  @Mixin private PolicyOptions attestation = new PolicyOptions();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    Trust trust;
    try {
      trust = trust();
    } catch (ProtocolException | ConfigProblem | SavedText.NotTextException e) {
      return finish(unusable(e.getMessage()));
    } catch (IOException e) {
      return finish(unusable("cannot read " + e.getMessage()));
    }
    return files.size() > 1 ? verifyAll(trust) : finish(verify(files.getFirst(), trust));
  }

  private int finish(Result result) {
    if (json) {
      printJson(result.json());
    }
    return result.code();
  }

  private int verifyAll(Trust trust) {
    List<Map<String, Object>> entries = new ArrayList<>();
    List<Integer> codes = new ArrayList<>();
    for (String file : files) {
      if (!json) {
        out().printf("%s:%n", PrintableText.of(file, "?"));
      }
      Result result = verify(file, trust);
      Map<String, Object> entry = new LinkedHashMap<>(result.json());
      entry.put("file", file);
      entry.put("exitCode", result.code());
      entries.add(entry);
      codes.add(result.code());
      if (!json) {
        out().println();
      }
    }
    if (json) {
      printJson(entries);
    } else {
      out()
          .printf(
              "%d receipts: %d accepted, %d rejected, %d undecided, %d unusable%n",
              codes.size(),
              Collections.frequency(codes, 0),
              Collections.frequency(codes, 1),
              Collections.frequency(codes, 2),
              Collections.frequency(codes, 3));
    }
    return WORST_FIRST.stream().filter(codes::contains).findFirst().orElseThrow();
  }

  private Result verify(String file, Trust trust) {
    Receipt receipt;
    try {
      byte[] saved = ReceiptSource.read(file);
      byte[] bytes = ReceiptSource.utf8(saved, file);
      if (isInferenceReceipt(bytes)) {
        InferenceReceipt parsed = InferenceReceipt.parse(bytes);
        return verifyInference(parsed, Optional.empty(), proof(file, bytes, parsed), trust);
      }
      Optional<PaidResponse> paid = PaidResponse.parse(new String(bytes, StandardCharsets.UTF_8));
      if (paid.isPresent()) {
        return verifyInference(paid.get().receipt(), paid, Optional.empty(), trust);
      }
      receipt = Receipt.parse(saved.length > Receipt.BYTES_MAX ? saved : bytes);
    } catch (ProtocolException e) {
      return unusable(
          e.reason().equals("MALFORMED_RECEIPT")
              ? "%s is not a receipt (%s). %s"
                  .formatted(file, e.getMessage(), ReceiptSource.WHAT_TO_GIVE)
              : e.getMessage());
    } catch (ConfigProblem | SavedText.NotTextException e) {
      return unusable(e.getMessage());
    } catch (IOException e) {
      return unusable("cannot read " + e.getMessage());
    }
    if (attestation.hasPolicy()) {
      return unusable("A job's receipt has no evidence. Remove --attestation-policy.");
    }
    return request == null
        ? verifyJob(receipt, trust)
        : unusable("A job's receipt has no prompt. Remove --request.");
  }

  /**
   * Returns the TEE evidence for a receipt. An exported receipt contains it. Otherwise, if a policy
   * was given, it is looked up in the folder of the proxy that stored the receipt.
   */
  private Optional<EnclaveProof> proof(String file, byte[] json, InferenceReceipt receipt)
      throws IOException {
    Optional<EnclaveProof> contained = EnclaveProof.in(JsonMapper.shared().readTree(json));
    return contained.isPresent() || !attestation.hasPolicy() || ReceiptSource.isUrl(file)
        ? contained
        : ProofFolder.ofReceipt(Path.of(file)).find(receipt);
  }

  private Result verifyJob(Receipt receipt, Trust trust) {
    Optional<Deployment> book = trust.book();
    ReceiptNetwork network = new ReceiptNetwork(receipt.authenticated(), book);
    ReceiptVerdict offline = with(network, ReceiptVerifier.verify(receipt, trust.committee()));
    Optional<ChainFindings> chain =
        trust.endpoints().isEmpty() || !offline.accepted()
            ? Optional.empty()
            : Optional.of(ReceiptOnChain.check(receipt, trust.endpoints(), book));
    Optional<String> doubt = Optional.empty();
    if (offline.accepted()) {
      doubt =
          chain.filter(found -> !found.complete()).isPresent()
              ? Optional.of("the chain could not be read")
              : network.doubt(committee != null, chain.isPresent());
    }
    int code = code(offline, chain, doubt);
    if (!json) {
      print(receipt, offline, chain, doubt, code);
    }
    return new Result(code, toJson(receipt, offline, chain, doubt, code));
  }

  private static boolean isInferenceReceipt(byte[] bytes) {
    try (JsonParser in = new JsonFactory().createParser(ObjectReadContext.empty(), bytes)) {
      for (in.nextToken(); in.nextToken() == JsonToken.PROPERTY_NAME; in.skipChildren()) {
        if (in.nextToken() == JsonToken.VALUE_STRING && in.currentName().equals("format")) {
          return in.getString().equals(InferenceReceipt.FORMAT);
        }
      }
      return false;
    } catch (JacksonException e) {
      return false;
    }
  }

  private void printJson(Object value) {
    out().println(JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(value));
  }

  private Trust trust() throws IOException {
    @Nullable Bytes32 digest = committee == null ? null : Bytes32.fromHex(committee);
    Optional<Path> file = trusted.addressBookFile();
    Optional<Deployment> named =
        file.isEmpty()
            ? Optional.empty()
            : Optional.of(Deployment.parse(ReceiptSource.read(file.get(), BOOK_BYTES_MAX)));
    Optional<NetworkDescription> described = trusted.address().map(NetworkAddress::loadCached);
    described.ifPresent(network -> named.ifPresent(network::requireSameAs));
    List<URI> endpoints =
        onChain.endpoints(() -> described.map(NetworkDescription::rpc).orElse(List.of()));
    requireUsable(endpoints);
    return new Trust(
        digest, described.map(NetworkDescription::deployment).or(() -> named), endpoints);
  }

  /** Validates the URLs early, so that a typo does not exit with the code for a rejection. */
  private static void requireUsable(List<URI> endpoints) {
    try {
      if (!endpoints.isEmpty()) {
        var _ = RpcConfig.of(endpoints, ANY_CHAIN);
      }
    } catch (IllegalArgumentException e) {
      throw new ConfigProblem(String.valueOf(e.getMessage()), e);
    }
  }

  private Optional<JsonNode> ownRequest() throws IOException {
    if (request == null) {
      return Optional.empty();
    }
    byte[] saved = ReceiptSource.read(request, InferenceReceipt.BYTES_MAX);
    byte[] body = SavedText.decode(saved, request.toString()).utf8();
    return Optional.of(PaidResponse.json(new String(body, StandardCharsets.UTF_8)));
  }

  private Result verifyInference(
      InferenceReceipt receipt,
      Optional<PaidResponse> paid,
      Optional<EnclaveProof> proof,
      Trust trust)
      throws IOException {
    if (committee != null) {
      return unusable("An inference receipt names no committee. Use --network and --on-chain.");
    }
    TeeFindings tee = TeeFindings.of(receipt, proof, attestation.rules(receipt.chainId()));
    Optional<Function<Deployment, InferenceVerdict.ChainFacts>> chain =
        trust.endpoints().isEmpty()
            ? Optional.empty()
            : Optional.of(known -> readChain(trust.endpoints(), known, receipt, tee));
    InferenceVerdict verdict =
        InferenceVerdict.of(receipt, new BuyersText(paid, ownRequest()), tee, trust.book(), chain);
    Map<String, Object> fields = verdict.toJson();
    List<String> warnings = tee.proven().isPresent() ? attestation.broadEntries() : List.of();
    if (!warnings.isEmpty()) {
      fields.put("policyWarnings", warnings);
    }
    Optional<SignedText> text = verdict.signedText().filter(_ -> showText);
    text.ifPresent(signed -> fields.put("signedText", signed));
    if (!json) {
      text.ifPresent(signed -> signed.print(out()));
      warnings.forEach(entry ->
          out()
              .printf(
                  "WARNING: %s. Such an application could name any weights.%n",
                  PrintableText.of(entry, "?")));
      verdict.print(out());
    }
    return new Result(verdict.exitCode(), fields);
  }

  private static InferenceVerdict.ChainFacts readChain(
      List<URI> endpoints, Deployment book, InferenceReceipt receipt, TeeFindings tee) {
    try (RpcEndpoints chain = RpcEndpoints.open(RpcConfig.of(endpoints, book.chainId()))) {
      return InferenceVerdict.ChainFacts.read(new AssayContracts(chain, book), receipt, tee);
    }
  }

  /** Adds the check that the receipt belongs to the address book's network. */
  private static ReceiptVerdict with(ReceiptNetwork network, ReceiptVerdict verdict) {
    Optional<ReceiptVerdict.Check> check = verdict.accepted() ? network.check() : Optional.empty();
    List<ReceiptVerdict.Check> checks = new ArrayList<>(verdict.checks());
    check.ifPresent(checks::add);
    return new ReceiptVerdict(checks, verdict.verdict(), verdict.committeeDigest());
  }

  private static int code(
      ReceiptVerdict offline, Optional<ChainFindings> chain, Optional<String> doubt) {
    boolean isRejected =
        !offline.accepted() || chain.filter(c -> c.complete() && !c.passed()).isPresent();
    return isRejected ? 1 : doubt.isPresent() ? 2 : 0;
  }

  private Result unusable(@Nullable String message) {
    if (!json) {
      // With several receipts, print to stdout so that the error appears under its file's name.
      PrintWriter to = files.size() > 1 ? out() : spec.commandLine().getErr();
      to.println("unusable: " + PrintableText.of(String.valueOf(message), "?"));
    }
    return new Result(3, Map.of("accepted", false, "error", String.valueOf(message)));
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private static Map<String, Object> toJson(
      Receipt receipt,
      ReceiptVerdict offline,
      Optional<ChainFindings> chain,
      Optional<String> doubt,
      int code) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("accepted", code == 0);
    doubt.filter(_ -> code == 2).ifPresent(why -> out.put("undecided", why));
    out.put("network", receipt.authenticated().deployment());
    out.put("claim", claim(offline, chain));
    failedCheck(offline, chain).filter(_ -> code == 1).ifPresent(check -> out.put("failed", check));
    @Nullable PackedVerdict verdict = offline.verdict();
    if (verdict != null) {
      out.put("jobId", JobIds.text(verdict.jobId()));
      out.put("verdict", verdict.code().name());
      out.put("paid", verdict.cumulativePaid().toString());
      out.put("attestation", attestation(receipt));
    }
    if (offline.committeeDigest() != null) {
      out.put("committee", offline.committeeDigest().hex());
    }
    out.put("textChecked", CheckedText.NOTHING);
    out.put("checks", offline.checks());
    chain.ifPresent(found -> out.put("chain", found));
    out.put("unauthenticated", receipt.hints());
    return out;
  }

  private static Optional<String> failedCheck(
      ReceiptVerdict offline, Optional<ChainFindings> chain) {
    List<ReceiptVerdict.Check> all = new ArrayList<>(offline.checks());
    chain.ifPresent(found -> all.addAll(found.checks()));
    return all.stream()
        .filter(check -> !check.passed())
        .map(ReceiptVerdict.Check::name)
        .findFirst();
  }

  /** Returns the job state that the checks prove. Offline checks prove at most REPORTED. */
  private static String claim(ReceiptVerdict offline, Optional<ChainFindings> chain) {
    if (!offline.accepted()) {
      return "NOTHING";
    }
    return chain
        .filter(ChainFindings::passed)
        .filter(ChainFindings::complete)
        .map(ChainFindings::state)
        .orElse("REPORTED by the named committee, not more");
  }

  private static String attestation(Receipt receipt) {
    EvidenceLeaf leaf =
        EvidenceLeaf.parse(Hex.decode(receipt.authenticated().leaf().data(), EvidenceLeaf.SIZE));
    if (leaf.attestationDigest().equals(EvidenceLeaf.ATTESTATION_NONE)) {
      return "none: the device declares that it has no TEE";
    }
    return (leaf.grade() == Grade.ATTESTED ? "attested: evidence " : "evidence ")
        + leaf.attestationDigest()
        + ", accepted by the committee's quorum under policy "
        + leaf.policy();
  }

  /**
   * Says why a container job was paid without a re-run. Empty if the consumer accepted the result,
   * or if the oracles re-ran the job.
   */
  private static Optional<String> notRerun(Receipt receipt) {
    JobSpec job = JobSpec.parse(receipt.authenticated().spec().getBytes(StandardCharsets.UTF_8));
    if (job.isAttestedContainer()) {
      return Optional.of(
          "ATTESTED: a TEE ran image %s on this input; no oracle re-ran it"
              .formatted(job.container().orElseThrow().image()));
    }
    if (job.has(ContainerFeature.PAID_ON_DELIVERY)) {
      return Optional.of("PAID ON DELIVERY: the oracles hold the result; no oracle re-ran it");
    }
    return job.replicas()
        .map(several ->
            "REPLICATED: at least %d of %d owners had this result; no oracle re-ran it"
                .formatted(several.majority(), several.count()));
  }

  private void print(
      Receipt receipt,
      ReceiptVerdict offline,
      Optional<ChainFindings> chain,
      Optional<String> doubt,
      int code) {
    List<ReceiptVerdict.Check> all = new ArrayList<>(offline.checks());
    chain.ifPresent(found -> all.addAll(found.checks()));
    for (ReceiptVerdict.Check check : all) {
      out()
          .printf(
              "  %s %-14s %s%n",
              check.passed() ? "ok  " : "FAIL",
              check.name(),
              PrintableText.of(check.detail(), "?"));
    }
    @Nullable PackedVerdict verdict = offline.verdict();
    if (verdict != null) {
      out()
          .printf(
              "job %s: %s, paid %s, attestation %s%n",
              JobIds.text(verdict.jobId()),
              verdict.code(),
              Amounts.dollars(verdict.cumulativePaid()),
              attestation(receipt));
      if (verdict.code() == VerdictCode.OK) {
        notRerun(receipt).ifPresent(out()::println);
      }
    }
    Receipt.Deployment at = receipt.authenticated().deployment();
    out()
        .printf(
            "network: chain %s, market %s, committee %s; %s%n",
            printable(at.chainId()),
            printable(at.market()),
            printable(receipt.authenticated().committee().digest()),
            compared());
    out().println("TEXT NOT CHECKED: a job's receipt has only the hashes of its input and result.");
    if (!receipt.hints().isEmpty()) {
      out().println("hints that no signature covers (unauthenticated):");
      receipt
          .hints()
          .forEach(
              (name, value) -> out().println("  " + printable(name) + ": " + printable(value)));
    }
    out()
        .println(
            code == 0
                ? "ACCEPTED: " + claim(offline, chain)
                : code == 1
                    ? "REJECTED: " + failedCheck(offline, chain).orElse("?")
                    : "UNDECIDED: " + doubt.orElseThrow());
  }

  /** Describes the network and committee with which the receipt was compared. */
  private String compared() {
    List<String> with = new ArrayList<>();
    trusted
        .addressBookFile()
        .map(file -> "your address book " + file)
        .or(() -> trusted.address().map(address -> "the network " + address))
        .ifPresent(with::add);
    if (committee != null) {
      with.add("the committee that you named");
    }
    return with.isEmpty() ? "compared with NOTHING" : "compared with " + String.join(" and ", with);
  }

  /** Replaces unprintable characters in untrusted text, and truncates it for the terminal. */
  private static String printable(String text) {
    String clean = PrintableText.of(text, "?");
    return clean.length() <= 200 ? clean : clean.substring(0, 200) + "…";
  }
}
