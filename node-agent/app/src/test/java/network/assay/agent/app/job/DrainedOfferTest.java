package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.agent.evidence.SystemClock;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.NodeHardware;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import org.junit.jupiter.api.Test;

class DrainedOfferTest {
  private final FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
  private final AtomicBoolean draining = new AtomicBoolean();

  private OfferPublisher started() {
    int grades = Grade.SAMPLED.bit();
    var terms =
        new OfferTerms(
            Keccak.hashUtf8("class"),
            BigInteger.ONE,
            10,
            60,
            BigInteger.TEN,
            2,
            1,
            grades,
            600,
            Offer.FIXED,
            Optional.empty(),
            Optional.empty());
    var signer = new DeviceSigner(net.deviceKey, net.market, (_, _) -> {});
    return new OfferPublisher(
        terms,
        signer,
        net,
        net,
        new SystemClock(),
        List::of,
        () -> NodeHardware.UNKNOWN,
        draining::get);
  }

  @Test
  void drainingWithdrawsTheOfferOnceAStartAndUndoingPublishesANewOne() throws PortException {
    OfferPublisher publisher = started();
    publisher.renew(FakeNet.START_S);
    draining.set(true);
    publisher.renew(FakeNet.START_S);
    publisher.renew(FakeNet.START_S);
    assertThat(publisher.standing(FakeNet.START_S)).isEmpty();

    started().renew(FakeNet.START_S);
    draining.set(false);
    publisher.renew(FakeNet.START_S);

    assertThat(net.offers)
        .extracting(offer -> offer.message().concurrentMax())
        .containsExactly(2, 0, 0, 2);
  }
}
