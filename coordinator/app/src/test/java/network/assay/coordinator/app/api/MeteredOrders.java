package network.assay.coordinator.app.api;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.follower.JobProjection;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Job;

/**
 * Stores containers that are paid by the second, at 3 base units, as if a device had opened them.
 */
record MeteredOrders(
    Database database, FakeChain chain, String imageName, Map<String, String> env) {
  static final Address PROVIDER = TestParties.address(0xb1);

  Job running(int salt, ContainerFeature... features) {
    var limits = new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 60_000, 1_000);
    var outputs = List.of(new ContainerJob.Output("out", 1, 100));
    var container =
        new ContainerJob(
            "sha256:" + "ab".repeat(32),
            imageName,
            List.of("true"),
            new TreeMap<>(env),
            outputs,
            List.of(),
            limits);
    for (ContainerFeature feature : features) {
      container = container.with(feature);
    }
    Bytes32 hash = Keccak.hashUtf8("order " + salt);
    Map<String, String> fields = new TreeMap<>(TestParties.order(chain, 300, salt).toText());
    fields.put("grade", Integer.toString(Grade.ACCEPTED.code()));
    Order order = Order.fromWords(Order.TYPE.wordsFromText(fields));
    byte[] spec = JobSpec.ofContainer(container, hash, 100, 100_000).toBytes();
    Job job =
        new Job(
            hash, order, spec, TestParties.submission(chain, order).payment(), 1, 7, Offer.RATE);
    database.run(tx -> {
      boolean _ = Jobs.insert(tx, job, TestParties.NO_FILES);
      new JobProjection((_, _) -> {}).onBlock(List.of(opened(job, salt)), chain.nowS, tx);
    });
    return job;
  }

  private JobEvent opened(Job job, int logIndex) {
    Map<String, String> values =
        Map.of(
            "orderHash", job.orderHash().hex(),
            "consumer", TestParties.CONSUMER.address().hex(),
            "offerHash", Bytes32.ZERO.hex(),
            "device", TestParties.key(1).address().hex(),
            "provider", PROVIDER.hex(),
            "deviceIndex", "1",
            "price", "3",
            "funded", "300",
            "epoch", "1",
            "runUntil", String.valueOf(chain.nowS + 100));
    return new JobEvent(
        "RateJobOpened", job.jobId(), values, 5, logIndex, Bytes32.ZERO.hex(), Bytes32.ZERO.hex());
  }
}
