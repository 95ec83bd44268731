package network.assay.testchain.bench.attest;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.MeasuredOperation;
import network.assay.oracle.verify.attest.bench.NvidiaOperations;
import network.assay.oracle.verify.attest.bench.SiliconOperations;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.dcap.DcapOperations;

/**
 * The operations that the benchmark measures, by name. Each checks its own result, so that a
 * verifier that rejects valid evidence fails the benchmark instead of appearing fast.
 */
final class AttestOperations {
  static final List<String> QUOTES = List.of("quote_v4_tdx", "quote_v5_tdx", "quote_v3_sgx");
  static final String SNP_WARM = "snp.warm";
  static final String NITRO_COLD = "nitro.cold";
  static final String GPU_WARM = "nvidia-gpu.warm";
  static final String MALFORMED = "malformed";

  private static final Instant SNP_AT = Instant.parse("2025-06-01T00:00:00Z");

  private AttestOperations() {}

  static Map<String, MeasuredOperation> all(RealEvidence evidence) {
    Map<String, MeasuredOperation> all = new LinkedHashMap<>();
    for (String part : QUOTES) {
      RealEvidence.Scenario scenario = evidence.scenario(part);
      DcapOperations.of(
              evidence.bytes(scenario.quote()), evidence.collateral(scenario), scenario.at())
          .forEach(operation -> all.put(operation.name(), operation));
    }
    Evidence snp = evidence.snp();
    Stream.concat(
            SiliconOperations.snp(snp.raw(), snp.attachments().getFirst(), SNP_AT).stream(),
            SiliconOperations.nitro(evidence.nitro().raw(), evidence.nitroAt()).stream())
        .filter(operation -> List.of(SNP_WARM, NITRO_COLD).contains(operation.name()))
        .forEach(operation -> put(all, operation.name(), 1, operation.once()));
    Evidence gpu = evidence.gpu();
    put(
        all,
        GPU_WARM,
        1,
        NvidiaOperations.warm(
            Hashes.hex(gpu.raw()).getBytes(US_ASCII), gpu.attachments().getFirst()));
    put(all, MALFORMED, 0, malformed(evidence));
    return all;
  }

  private static void put(
      Map<String, MeasuredOperation> all, String name, int signatures, BooleanSupplier once) {
    all.put(name, new MeasuredOperation(name, signatures, once, () -> true));
  }

  /** Returns an operation that cycles through truncated, zeroed and random evidence. */
  private static BooleanSupplier malformed(RealEvidence evidence) {
    List<Evidence> broken = new ArrayList<>();
    Random random = new Random(4);
    for (String part : QUOTES) {
      RealEvidence.Scenario s = evidence.scenario(part);
      damage(broken, s.tdx() ? Family.TDX : Family.SGX, evidence.bytes(s.quote()), random);
    }
    damage(broken, Family.SNP, evidence.snp().raw(), random);
    damage(broken, Family.NITRO, evidence.nitro().raw(), random);
    damage(broken, Family.NVIDIA_GPU, evidence.gpu().raw(), random);
    Attestation all = Verifiers.all();
    int[] next = new int[1];
    return () -> refused(all, broken.get(next[0]++ % broken.size()));
  }

  private static void damage(List<Evidence> broken, Family family, byte[] raw, Random random) {
    for (int i = 0; i < 8; i++) {
      broken.add(Evidence.of(family, Arrays.copyOf(raw, 1 + random.nextInt(raw.length - 1))));
    }
    broken.add(Evidence.of(family, new byte[raw.length]));
    byte[] noise = new byte[raw.length];
    random.nextBytes(noise);
    broken.add(Evidence.of(family, noise));
  }

  private static boolean refused(Attestation all, Evidence evidence) {
    try {
      return !RefusalTimes.accepted(all, evidence, Collateral.none(), SNP_AT);
    } catch (AttestException unusable) {
      return true;
    }
  }
}
