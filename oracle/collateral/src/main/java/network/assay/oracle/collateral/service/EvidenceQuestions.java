package network.assay.oracle.collateral.service;

import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import network.assay.oracle.collateral.CollateralException;
import network.assay.oracle.collateral.CollateralItem;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.compose.Need;
import network.assay.oracle.verify.attest.nvidia.NvidiaNeeds;
import network.assay.oracle.verify.attest.snp.SnpProduct;
import network.assay.oracle.verify.attest.snp.TcbVersion;
import org.jspecify.annotations.Nullable;

/** Builds the requests that fetch the collateral needed to verify evidence offline. */
public final class EvidenceQuestions {
  private static final int NONCE_BYTES = 32;

  private final IntelPcs pcs;
  private final AmdKds kds;
  private final NvidiaServices nvidia;
  private final SecureRandom random = new SecureRandom();

  /** The OCSP requests already made, so that a certificate in several chains is queried once. */
  private final Set<Need> asked = new HashSet<>();

  public EvidenceQuestions(ServiceHttp http, ServiceEndpoints at, InstantSource clock) {
    this.pcs = new IntelPcs(http, at, clock);
    this.kds = new AmdKds(http, at, clock);
    this.nvidia = new NvidiaServices(http, at, clock);
  }

  /**
   * Appends to {@code into} the requests that fetch the collateral in {@code needs}.
   *
   * @param name the evidence's name, for messages to the user
   */
  public void of(Set<Need> needs, String name, List<Question> into) {
    if (needs.isEmpty()) {
      into.add(notes -> {
        notes.add(name + " needs no collateral");
        return List.of();
      });
    }
    if (needs.stream().anyMatch(Need.Manifest.class::isInstance)
        && needs.stream().noneMatch(Need.Status.class::isInstance)) {
      into.add(notes -> {
        notes.add(
            "not fetched: the device's revocation status, because "
                + name
                + " has no certificates; give --chain FILE");
        return List.of();
      });
    }
    needs.forEach(need -> {
      switch (need) {
        case Need.Intel intel -> intel(intel, into);
        case Need.Amd amd -> amd(amd, into);
        case Need.Manifest manifest -> into.add(notes -> manifest(manifest, notes));
        case Need.Status status -> into.add(notes -> status(status));
      }
    });
  }

  private void intel(Need.Intel need, List<Question> into) {
    IntelPcs.Tee tee = need.tdx() ? IntelPcs.Tee.TDX : IntelPcs.Tee.SGX;
    need.fmspc()
        .ifPresentOrElse(
            fmspc -> into.add(notes -> pcs.tcbInfo(tee, fmspc)),
            () ->
                into.add(notes -> {
                  notes.add(
                      "not fetched: TCB info, because the quote has no PCK certificate; give --tdx or --sgx FMSPC");
                  return List.of();
                }));
    into.add(notes -> pcs.qeIdentity(tee));
    into.add(notes -> pcs.rootCrl());
    for (IntelPcs.Ca ca : IntelPcs.Ca.values()) {
      if (need.ca().isEmpty() || need.ca().get().equalsIgnoreCase(ca.name())) {
        into.add(notes -> pcs.pckCrl(ca));
      }
    }
  }

  private void amd(Need.Amd need, List<Question> into) {
    AmdKds.Signer signer = need.vlek() ? AmdKds.Signer.vlek : AmdKds.Signer.vcek;
    // An SNP report of version 2 does not name its CPU generation, so try both generations that
    // produce that version.
    List<SnpProduct> products =
        need.product().map(List::of).orElse(List.of(SnpProduct.MILAN, SnpProduct.GENOA));
    if (need.vlek()) {
      into.add(notes -> {
        notes.add("not fetched: the VLEK, which only the cloud provider can fetch");
        return List.of();
      });
    } else {
      into.add(notes -> List.of(chip(need, products)));
    }
    for (SnpProduct product : products) {
      into.add(notes -> kds.product(signer, AmdKds.Product.valueOf(product.title())));
    }
  }

  private CollateralItem chip(Need.Amd need, List<SnpProduct> products) {
    @Nullable CollateralException last = null;
    for (SnpProduct product : products) {
      TcbVersion tcb = TcbVersion.of(need.reportedTcb(), product);
      try {
        return kds.chip(
            AmdKds.Product.valueOf(product.title()),
            need.chipId(),
            new AmdKds.Tcb(tcb.bootloader(), tcb.tee(), tcb.snp(), tcb.microcode(), tcb.fmc()));
      } catch (CollateralException e) {
        last = e;
      }
    }
    throw last == null ? new CollateralException("WRONG_CHIP", "no product", "one") : last;
  }

  /** Fetches an NVIDIA manifest by the first id that works, and its signers' OCSP status. */
  private List<CollateralItem> manifest(Need.Manifest need, List<String> notes) {
    CollateralItem found = first(need.ids());
    List<CollateralItem> all = new ArrayList<>(List.of(found));
    try {
      for (Need signer : NvidiaNeeds.ofManifest(found.raw())) {
        if (signer instanceof Need.Status status) {
          all.addAll(status(status));
        }
      }
    } catch (AttestException e) {
      notes.add("not fetched: the status of a manifest's signers: " + e.getMessage());
    } catch (CollateralException e) {
      notes.add("not fetched: " + e.getMessage());
    }
    return all;
  }

  private CollateralItem first(List<String> ids) {
    @Nullable CollateralException last = null;
    for (String id : ids) {
      try {
        return nvidia.rim(id);
      } catch (CollateralException e) {
        last = e;
      }
    }
    throw last == null ? new CollateralException("WRONG_RIM_ID", "none", "one") : last;
  }

  private List<CollateralItem> status(Need.Status need) {
    if (!asked.add(need)) {
      return List.of();
    }
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    return List.of(nvidia.ocsp(need.cert(), need.issuer(), nonce));
  }
}
