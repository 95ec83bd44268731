package network.assay.oracle.node.inference.audit;

import static network.assay.oracle.node.inference.AuditCommittee.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.wire.WindowProposal;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.AuditCommittee.Committed;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.store.WindowStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class MovedCommitTest {
  /** Only a market that clears samples by the commit's block. */
  private static final InferenceParams CLEARING =
      new InferenceParams(
          BigInteger.valueOf(1_000),
          60_000,
          40_000,
          80_000,
          100_000,
          1_000_000,
          1,
          100,
          2,
          Optional.of(new InferenceParams.Fees(0, 0, BigInteger.ONE)));

  @Test
  void theSampleFollowsACommitThatAReorganisationMoves(@TempDir Path folder) {
    try (AuditCommittee committee = new AuditCommittee(folder, CLEARING)) {
      committee.start(List.of(0), 0, Optional.empty());
      Opening served = committee.device(1_000_000, 500_000).serve("An answer.");
      WindowProposal proposal = sampledByBlock(TestDevice.propose(served));
      Committed window =
          committee.market.commit(
              proposal, committee.acks(List.of(0), proposal), AuditCommittee.FULL_RESERVE);
      AuditSampling sampling =
          new AuditSampling(
              window.sampling().seedHashes(),
              committee.market.window(window.id()).reserve(),
              false);
      Bytes32 seed =
          committee
              .nodes
              .engine(0)
              .inside()
              .parts()
              .store()
              .inTransaction(tx -> WindowStore.window(tx, window.id()))
              .orElseThrow()
              .seed();
      committee.market.movedTo =
          Optional.of(blockThatSelects(false, sampling, seed, served.claim()));
      var _ = committee.reveal(0, window);
      committee.passBlocks();
      assertThat(committee.state(0, served).getSelected()).isFalse();

      committee.market.movedTo =
          Optional.of(blockThatSelects(true, sampling, seed, served.claim()));
      committee.pass(CLEARING.holdS() / 8);

      await("the new sample").until(() -> committee.state(0, served).getSelected());
    }
  }

  private static WindowProposal sampledByBlock(WindowProposal plain) {
    InferenceWindow window = InferenceWindow.fromWords(plain.getWindow().getWords().toByteArray());
    return plain.toBuilder()
        .setWindow(TestDevice.signed(window.sampledByBlock(), TestDevice.KEY))
        .build();
  }

  private static Bytes32 blockThatSelects(
      boolean selects, AuditSampling sampling, Bytes32 seed, Claim claim) {
    return Stream.iterate(Keccak.hashUtf8("block"), hash -> Keccak.hash(hash.toArray()))
        .limit(100_000)
        .filter(hash ->
            sampling.withBlockHash(hash).audits(seed, claim.request(), claim.response()) == selects)
        .findFirst()
        .orElseThrow();
  }
}
