package network.assay.testchain.devnet;

import static network.assay.testchain.devnet.Recorder.JSON;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Runs a private service and a cluster of two nodes. {@link RentalRecords} lists the cluster. */
record MachineRecords(Recorder recorder) {
  private static final String SERVER =
      "echo Hello >/workspace/index.html; exec httpd -f -p 8000 -h /workspace";

  void serveAndStop() throws Exception {
    recorder.await(
        "an offer of services",
        () ->
            JSON.readTree(recorder.devnet.coordinatorUrl().resolve("/v1/network").toURL().openStream())
                .findValuesAsString("httpService")
                .contains("1"));
    assay("serve web --port=8000 --budget=5 " + machine(), "--", "sh", "-c", SERVER);
    assay("serve stop web");
  }

  void rentClusterAndStop() throws Exception {
    String name = assay("rent --nodes=2 " + machine()).required("name").asString();
    // A cluster orders replacements from this file, and deletes it when it ends.
    Files.copy(Path.of("orders/clusters", name, "order-0.json"), Path.of("cluster-order.json"));
    assay("rent stop " + name);
  }

  void write() {
    assay("serve stop web --wait-refund");
    JSON.writeValue(Path.of("services.json"), assay("serve list --tokens"));
  }

  private static String machine() {
    return "--exit-when-ready --time=15m --cpu=0.5 --memory=256Mi --disk=64Mi --max-price=4/h --image="
        + JSON.readTree(Path.of("images/busybox/index.json")).at("/manifests/0/digest").asString();
  }

  private JsonNode assay(String line, String... more) {
    Stream<String> words = Stream.concat(Stream.of(line.split(" ")), Stream.of(more));
    return JSON.readTree(recorder.assay(0, words.toArray(String[]::new)));
  }
}
