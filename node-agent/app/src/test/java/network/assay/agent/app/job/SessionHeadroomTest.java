package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.agent.evidence.SystemClock;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.NodeHardware;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import org.junit.jupiter.api.Test;

class SessionHeadroomTest {
  @Test
  void idleSessionsDoNotUseUpAnOffersJobs() throws PortException {
    FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
    AtomicLong running = new AtomicLong();
    OfferTerms terms =
        new OfferTerms(
            Keccak.hashUtf8("class"),
            BigInteger.ONE,
            10,
            60,
            BigInteger.TEN,
            2,
            1,
            Grade.SAMPLED.bit(),
            600,
            Offer.FIXED,
            Optional.empty(),
            Optional.empty());
    OfferPublisher publisher =
        new OfferPublisher(
                terms,
                new DeviceSigner(net.deviceKey, net.market, (_, _) -> {}),
                net,
                net,
                new SystemClock(),
                List::of,
                () -> NodeHardware.UNKNOWN,
                () -> false)
            .withHeadroom(new SessionHeadroom(net, net.deviceKey.address(), running::get));

    // Two sessions open; then a job opens, which the agent learns of one round later; then all end.
    long[][] rounds = {{0, 0}, {2, 0}, {2, 0}, {3, 0}, {3, 1}, {0, 0}};
    for (long[] round : rounds) {
      net.meteredJobs = round[0];
      running.set(round[1]);
      publisher.renew(FakeNet.START_S);
    }
    assertThat(net.offers)
        .extracting(offer -> offer.message().concurrentMax())
        .containsExactly(2, 4, 2);
  }
}
