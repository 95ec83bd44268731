package network.assay.oracle.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.support.PrintableText;

/** The whole signed request and output, because any of their fields can explain an answer. */
record SignedText(String request, String output) {
  static SignedText of(InferenceReceipt.Content content) {
    return new SignedText(
        new String(content.payload().body(), UTF_8), new String(content.output(), UTF_8));
  }

  void print(PrintWriter out) {
    out.println("signed request  " + PrintableText.ofProse(request, " ", ""));
    out.println("signed output   " + PrintableText.ofProse(output, " ", ""));
  }
}
