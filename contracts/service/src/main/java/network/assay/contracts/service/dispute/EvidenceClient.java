package network.assay.contracts.service.dispute;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.Tls;
import network.assay.contracts.service.program.ProgramTransfer;
import network.assay.contracts.support.PrintableText;
import network.assay.contracts.wire.EvidenceList;
import network.assay.contracts.wire.EvidencePart;
import network.assay.contracts.wire.EvidencePartQuery;
import network.assay.contracts.wire.EvidenceQuery;
import network.assay.contracts.wire.EvidenceUpload;
import network.assay.contracts.wire.OracleDisputesGrpc;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.TlsKeyQuery;

/**
 * Exchanges a job's evidence with one oracle. The oracle's network address comes from the local
 * configuration or the network description. Calls throw {@link StatusException} if the oracle
 * refuses, fails or is too slow.
 */
public final class EvidenceClient implements AutoCloseable {
  /**
   * The total timeout for a connection's evidence calls, so that a slow oracle cannot block the
   * caller. Transfers of program files have their own timeouts.
   */
  private static final long TIMEOUT_S = 300;

  private static final long QUERY_TIMEOUT_S = 20;

  private final ManagedChannel channel;
  private final SignedStruct access;
  private final SignedStruct grant;
  private final Deadline deadline = Deadline.after(TIMEOUT_S, TimeUnit.SECONDS);

  /** The address of an oracle's signing key, and the host and port that serve its evidence. */
  public record Source(Address oracle, String host, int port) {
    public Source {
      if (host.isBlank() || port < 1 || port > 65_535) {
        throw new IllegalArgumentException(
            "The address of oracle " + oracle + " needs a host and a port from 1 to 65535.");
      }
    }
  }

  /**
   * The caller's signing key and the job whose evidence it exchanges.
   *
   * @param domain the DisputeCourt's EIP-712 domain
   * @param nowS chain time
   */
  public record Caller(
      EcdsaSigner key, Eip712Domain domain, long jobId, Committee committee, long nowS) {}

  private EvidenceClient(ManagedChannel channel, SignedStruct access, SignedStruct grant) {
    this.grant = grant;
    this.channel = channel;
    this.access = access;
  }

  /**
   * Connects to an oracle. A committee member's pin (TLS key fingerprint) comes from the chain. Any
   * other oracle must present a pin signed with its oracle key.
   */
  public static EvidenceClient connect(Source source, Caller caller) throws StatusException {
    return connect(source, caller, Optional.empty());
  }

  /** Connects to an oracle, with the consumer's {@link WatchGrant} if the watchtower has one. */
  public static EvidenceClient connect(Source source, Caller caller, Optional<SignedStruct> grant)
      throws StatusException {
    int member = caller.committee().indexOf(source.oracle());
    Bytes32 pin =
        member >= 0
            ? caller.committee().pins().get(member)
            : fetchSignedPin(source, caller.domain());
    EvidenceAccess access =
        new EvidenceAccess(caller.jobId(), source.oracle(), caller.nowS() + EvidenceAccess.VALID_S);
    SignedStruct signed = SignedStructs.sign(access, caller.domain(), caller.key());
    return new EvidenceClient(
        channel(source, pin::equals), signed, grant.orElse(SignedStruct.getDefaultInstance()));
  }

  /**
   * Fetches and verifies the oracle's signed TLS pin. This connection trusts any TLS key, so it
   * carries no job data.
   */
  private static Bytes32 fetchSignedPin(Source source, Eip712Domain domain) throws StatusException {
    ManagedChannel channel = channel(source, _ -> true);
    try {
      SignedStruct signed =
          OracleDisputesGrpc.newBlockingV2Stub(channel)
              .withDeadlineAfter(QUERY_TIMEOUT_S, TimeUnit.SECONDS)
              .getTlsKey(TlsKeyQuery.getDefaultInstance());
      TlsKey key = new TlsKey(Bytes32.of(signed.getWords().toByteArray()));
      if (!SignedStructs.signer(key, signed, domain).equals(Optional.of(source.oracle()))) {
        throw invalid("The server at this address does not hold the oracle's key.");
      }
      return key.pin();
    } catch (ProtocolException e) {
      throw invalid("The oracle's TLS key is malformed.");
    } finally {
      channel.shutdownNow();
    }
  }

  private static ManagedChannel channel(Source source, Predicate<Bytes32> isTrustedPin) {
    return NettyChannelBuilder.forAddress(source.host(), source.port())
        .sslContext(Tls.anonymousClientTo(isTrustedPin))
        .maxInboundMessageSize(2 * EvidenceFiles.PART_BYTES)
        .build();
  }

  private OracleDisputesGrpc.OracleDisputesBlockingV2Stub stub() {
    return OracleDisputesGrpc.newBlockingV2Stub(channel)
        .withDeadline(deadline.minimum(Deadline.after(QUERY_TIMEOUT_S, TimeUnit.SECONDS)));
  }

  /**
   * Sends the committee members' signed sample seeds that the caller has. Returns the seeds that
   * the oracle has, and the hashes of its evidence files.
   */
  public EvidenceList list(Collection<SignedStruct> reveals) throws StatusException {
    EvidenceList list =
        stub()
            .listEvidence(
                EvidenceQuery.newBuilder()
                    .setAccess(access)
                    .setGrant(grant)
                    .addAllDrawReveals(reveals)
                    .build());
    if (list.getFileHashesCount() > EvidenceFiles.FILES_MAX) {
      throw invalid("The oracle lists more than " + EvidenceFiles.FILES_MAX + " files.");
    }
    return list;
  }

  /** Downloads a listed file, and checks its hash. */
  public byte[] download(ByteString hash) throws StatusException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    EvidencePartQuery.Builder query =
        EvidencePartQuery.newBuilder().setAccess(access).setGrant(grant).setFileHash(hash);
    try {
      for (int index = 0, count = 1; index < count; index++) {
        EvidencePart part =
            EvidenceFiles.checked(stub().getEvidencePart(query.setIndex(index).build()));
        out.writeBytes(part.getData().toByteArray());
        count = part.getCount();
      }
    } catch (ProtocolException e) {
      throw invalid("The oracle sent a part that is out of bounds.");
    }
    byte[] file = out.toByteArray();
    if (!Arrays.equals(Keccak.hash(file).toArray(), hash.toByteArray())) {
      throw invalid("The file does not match the hash that the oracle listed.");
    }
    return file;
  }

  /** Uploads the provider's file. The caller's key must be the job's device key. */
  public void upload(List<EvidencePart> parts) throws StatusException {
    for (EvidencePart part : parts) {
      var _ =
          stub()
              .putEvidencePart(EvidenceUpload.newBuilder().setAccess(access).setPart(part).build());
    }
  }

  /** Returns a client that transfers the files of a program job over this connection. */
  public ProgramTransfer programs() {
    return new ProgramTransfer(channel, access, grant);
  }

  private static StatusException invalid(String reason) {
    return Status.DATA_LOSS.withDescription(reason).asException();
  }

  /**
   * Describes a failure in one line. The text may come from the oracle, so it is sanitized and
   * truncated.
   */
  public static String describe(StatusException failure) {
    String text = PrintableText.of(String.valueOf(failure.getMessage()), "?");
    return text.substring(0, Math.min(text.length(), 200));
  }

  /** Whether a failure description means that the oracle denies access to the caller's key. */
  public static boolean isDenial(String description) {
    return description.startsWith(Status.Code.PERMISSION_DENIED.name());
  }

  /** Whether a failure description means that the oracle's release lacks this service. */
  public static boolean isUnsupported(String description) {
    return description.startsWith(Status.Code.UNIMPLEMENTED.name());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
