package network.assay.oracle.verify.attest.snp;

import java.util.Locale;
import java.util.Optional;
import network.assay.oracle.verify.attest.Anchor;

/**
 * An AMD processor line with its own root key. The line determines the layout of a TCB version and
 * the length of a chip id. Reports from other lines are refused.
 */
public enum SnpProduct {
  /** Third generation: family 19h, models 00h–0Fh. */
  MILAN("Milan", Anchor.AMD_MILAN, 64, false),
  /** Fourth generation, including Bergamo and Siena: family 19h, models 10h–1Fh and A0h–AFh. */
  GENOA("Genoa", Anchor.AMD_GENOA, 64, false),
  /** Fifth generation, including Turin Dense: family 1Ah, models 00h–11h. */
  TURIN("Turin", Anchor.AMD_TURIN, 8, true);

  private final String title;
  private final Anchor anchor;
  private final int chipIdBytes;
  private final boolean fmc;

  SnpProduct(String title, Anchor anchor, int chipIdBytes, boolean fmc) {
    this.title = title;
    this.anchor = anchor;
    this.chipIdBytes = chipIdBytes;
    this.fmc = fmc;
  }

  public String title() {
    return title;
  }

  /** Returns the lower-case name under which the product's collateral is stored. */
  public String key() {
    return title.toLowerCase(Locale.ROOT);
  }

  public Anchor anchor() {
    return anchor;
  }

  /** Returns how many leading bytes of CHIP_ID identify the chip. The rest are zero. */
  public int chipIdBytes() {
    return chipIdBytes;
  }

  /** Whether the TCB version has a level for the FMC (first mutable code) firmware. */
  public boolean hasFmc() {
    return fmc;
  }

  /** Finds the product by the CPUID family and model in a report of version 3 or later. */
  public static Optional<SnpProduct> ofCpuid(int family, int model) {
    if (family == 0x19) {
      if (model <= 0x0f) {
        return Optional.of(MILAN);
      }
      boolean genoa = (model >= 0x10 && model <= 0x1f) || (model >= 0xa0 && model <= 0xaf);
      return genoa ? Optional.of(GENOA) : Optional.empty();
    }
    return family == 0x1a && model <= 0x11 ? Optional.of(TURIN) : Optional.empty();
  }

  /** Finds the product by its name in a certificate, which may include a stepping ("Milan-B0"). */
  public static Optional<SnpProduct> ofName(String name) {
    int dash = name.indexOf('-');
    String line = dash < 0 ? name : name.substring(0, dash);
    return switch (line) {
      case "Milan" -> Optional.of(MILAN);
      case "Genoa", "Siena", "Bergamo" -> Optional.of(GENOA);
      case "Turin" -> Optional.of(TURIN);
      default -> Optional.empty();
    };
  }
}
