package network.assay.oracle.verify.attest.dcap;

import network.assay.oracle.verify.attest.AttestException;

/** A platform's TCB status, with Intel's name for it. */
enum TcbStatus {
  UP_TO_DATE("UpToDate"),
  SW_HARDENING_NEEDED("SWHardeningNeeded"),
  CONFIGURATION_NEEDED("ConfigurationNeeded"),
  CONFIGURATION_AND_SW_HARDENING_NEEDED("ConfigurationAndSWHardeningNeeded"),
  OUT_OF_DATE("OutOfDate"),
  OUT_OF_DATE_CONFIGURATION_NEEDED("OutOfDateConfigurationNeeded"),
  REVOKED("Revoked"),
  NOT_SUPPORTED("TcbNotSupported"),
  TD_RELAUNCH_ADVISED("TDRelaunchAdvised"),
  TD_RELAUNCH_ADVISED_CONFIGURATION_NEEDED("TDRelaunchAdvisedConfigurationNeeded");

  private final String word;

  TcbStatus(String word) {
    this.word = word;
  }

  String word() {
    return word;
  }

  static TcbStatus of(String word) {
    for (TcbStatus status : values()) {
      if (!status.computed() && status.word.equals(word)) {
        return status;
      }
    }
    throw new AttestException("TCB_STATUS_WORD", word, "a status that Intel's rules know");
  }

  /** Whether this status only results from evaluation, and never appears in collateral. */
  private boolean computed() {
    return this == NOT_SUPPORTED
        || this == TD_RELAUNCH_ADVISED
        || this == TD_RELAUNCH_ADVISED_CONFIGURATION_NEEDED;
  }

  /** Whether this status requires a change of the platform's configuration. */
  boolean configuration() {
    return this == CONFIGURATION_NEEDED
        || this == CONFIGURATION_AND_SW_HARDENING_NEEDED
        || this == OUT_OF_DATE_CONFIGURATION_NEEDED
        || this == TD_RELAUNCH_ADVISED_CONFIGURATION_NEEDED;
  }

  /** Returns what this status becomes when another component is out of date. */
  TcbStatus withOutOfDate() {
    return switch (this) {
      case UP_TO_DATE, SW_HARDENING_NEEDED -> OUT_OF_DATE;
      case CONFIGURATION_NEEDED, CONFIGURATION_AND_SW_HARDENING_NEEDED ->
          OUT_OF_DATE_CONFIGURATION_NEEDED;
      default -> this;
    };
  }
}
