package network.assay.oracle.verify.attest.tpm;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.oracle.verify.attest.eventlog.HashAlgorithm;

/**
 * A TPM quote with its signature and the PCR values that it allegedly covers.
 *
 * @param values the PCR values by bank (hash algorithm), and then by PCR index
 */
record SignedQuote(
    TpmQuote quote, TpmSignature signature, Map<HashAlgorithm, Map<Integer, byte[]>> values) {

  /**
   * Creates a quote from PCR values whose bank is not stated. If the quote selects several banks,
   * the values go to the first bank whose digest length equals the length of the values.
   */
  static SignedQuote ofOneBank(TpmQuote quote, TpmSignature signature, Map<Integer, byte[]> pcrs) {
    Map<HashAlgorithm, Map<Integer, byte[]>> values = new EnumMap<>(HashAlgorithm.class);
    int length = pcrs.values().stream().findFirst().map(value -> value.length).orElse(0);
    quote.selections().stream()
        .filter(selection -> selection.bank().bytes() == length || quote.selections().size() == 1)
        .findFirst()
        .ifPresent(selection -> values.put(selection.bank(), pcrs));
    return new SignedQuote(quote, signature, values);
  }

  /** Returns the banks in which the quote selects at least one PCR, in the quote's order. */
  List<HashAlgorithm> banks() {
    return quote.selections().stream()
        .filter(selection -> !selection.pcrs().isEmpty())
        .map(TpmQuote.Selection::bank)
        .toList();
  }

  /** Returns whether the quote selects at least one PCR and lists no bank twice. */
  boolean sound() {
    Set<HashAlgorithm> seen = EnumSet.noneOf(HashAlgorithm.class);
    for (TpmQuote.Selection selection : quote.selections()) {
      if (!seen.add(selection.bank())) {
        return false;
      }
    }
    return !banks().isEmpty();
  }

  Map<Integer, byte[]> pcrs(HashAlgorithm bank) {
    return values.getOrDefault(bank, Map.of());
  }

  /** Whether all selected PCRs have values of the right size that hash to the quoted digest. */
  boolean pcrsQuoted() {
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    for (TpmQuote.Selection selection : quote.selections()) {
      for (int index : selection.pcrs()) {
        byte[] value = pcrs(selection.bank()).get(index);
        if (value == null || value.length != selection.bank().bytes()) {
          return false;
        }
        joined.writeBytes(value);
      }
    }
    byte[] digest = signature.hash().digest(joined.toByteArray());
    return Arrays.equals(digest, quote.pcrDigest());
  }

  /** Returns whether the quote covers every supplied PCR value. */
  boolean nothingBeside() {
    for (Map.Entry<HashAlgorithm, Map<Integer, byte[]>> bank : values.entrySet()) {
      boolean covered =
          quote.selections().stream()
              .filter(selection -> selection.bank() == bank.getKey())
              .anyMatch(selection -> selection.pcrs().containsAll(bank.getValue().keySet()));
      if (!covered) {
        return false;
      }
    }
    return true;
  }
}
