package network.assay.oracle.tools;

import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.TeeSummary;

/**
 * What {@code assay verify} says about the TEE of a response.
 *
 * @param proven what accepted evidence shows
 * @param isCertified whether the chain has a window that oracles certified for its enclave
 * @param stated the receipt's unsigned field {@code tee}
 */
record TeeReport(
    Bytes32 model, Optional<TeeSummary> proven, boolean isCertified, Optional<TeeSummary> stated) {
  void addTo(Map<String, Object> json) {
    json.put("teeCheckedBy", proven.isPresent() ? "evidence" : isCertified ? "oracles" : "nothing");
    proven.ifPresent(tee -> json.put("provenTee", tee));
    stated.ifPresent(tee -> json.put("statedTee", tee));
  }

  void print(PrintWriter out) {
    if (proven.isPresent()) {
      out.println(
          "TEE CHECKED: your policy accepts this enclave's evidence, at the time that the request states.");
      print(proven.get(), out);
      out.println("  model        " + model);
      out.println(
          "Compare the model's id with one that you trust. Only that covers the chat template and the configuration too.");
      return;
    }
    out.println(
        isCertified
            ? "TEE CERTIFIED: the network's oracles accepted this enclave under their own policies."
            : "TEE NOT CHECKED: its enclave could be an ordinary key.");
    if (stated.isPresent()) {
      out.println("The receipt states the following. It is unsigned, and was NOT CHECKED:");
      print(stated.get(), out);
    }
  }

  private static void print(TeeSummary tee, PrintWriter out) {
    out.printf(
        "  hardware     %s%n  application  %s%n  weights      %s%n",
        tee.hardware(), tee.application(), tee.weights());
  }
}
