package network.assay.oracle.node.measure;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.measure.TestMessage;
import network.assay.oracle.node.read.ReadProblem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits the devices and sponsors that connect. An oracle never dials an address that they name.
 */
public final class ConnectedDevices implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectedDevices.class);
  private static final int PER_SITE_MAX = 256;
  private static final int IPV4_SUBNET_BYTES = 3;

  /** A /29 is the largest allocation that a registry gives without asking for a reason. */
  private static final int IPV6_SUBNET_BYTES = 4;

  private static final byte IPV6_LAST_BYTE_MASK = (byte) 0xf8;

  /** Connections are limited for each /48, or one customer could shut out its provider's others. */
  private static final int IPV6_SITE_BYTES = 6;

  /** An admitted device and its connection. */
  record Link(
      MeasuredChain.Admitted admitted, InetAddress address, long subnet, DeviceSocket socket) {
    Address device() {
      return admitted.device();
    }
  }

  private final MeasuredChain chain;
  private final Address self;
  private final int devicesMax;
  private final Map<Address, Link> devices = new HashMap<>();
  private final Map<Long, DeviceSocket> seeds = new HashMap<>();

  public ConnectedDevices(MeasuredChain chain, Address self, int devicesMax) {
    this.chain = chain;
    this.self = self;
    this.devicesMax = devicesMax;
  }

  Address self() {
    return self;
  }

  /** The endpoint for a device that connects from this address. */
  DeviceSocket forDevice(InetAddress address) {
    return new DeviceSocket(socket ->
        greet(
            socket,
            signer -> add(new Link(chain.admit(signer), address, subnetOf(address), socket))));
  }

  /** The endpoint for a sponsor that offers its file. */
  DeviceSocket forSponsor(long id) {
    return new DeviceSocket(socket ->
        greet(
            socket,
            signer -> {
              if (chain
                  .file(id)
                  .filter(file -> file.sponsorship().sponsor().equals(signer))
                  .isEmpty()) {
                throw new ReadProblem(
                    404, "UNKNOWN_FILE", "It does not know file " + id + " of this sponsor yet.");
              }
              addSeed(id, socket);
            }));
  }

  /** Names an address's /24, or its /29 in IPv6, in the same way at every oracle. It is never 0. */
  static long subnetOf(InetAddress address) {
    byte[] prefix =
        Arrays.copyOf(
            address.getAddress(),
            address instanceof Inet4Address ? IPV4_SUBNET_BYTES : IPV6_SUBNET_BYTES);
    if (!(address instanceof Inet4Address)) {
      prefix[IPV6_SUBNET_BYTES - 1] &= IPV6_LAST_BYTE_MASK;
    }
    return Math.max(1, new ByteReader(Keccak.hash(prefix).toArray()).u32());
  }

  static boolean isSameSite(InetAddress one, InetAddress other) {
    int bytes = one instanceof Inet4Address ? IPV4_SUBNET_BYTES : IPV6_SITE_BYTES;
    return one.getAddress().length == other.getAddress().length
        && Arrays.equals(one.getAddress(), 0, bytes, other.getAddress(), 0, bytes);
  }

  private void greet(DeviceSocket socket, Consumer<Address> admit) {
    try {
      Optional<DeviceSocket.Signed> echo = socket.echo(chain.domain(), self);
      if (echo.isEmpty()) {
        socket.refuse("The first echo was not signed.");
        return;
      }
      admit.accept(echo.get().signer());
      // The second echo tells the other side that it is admitted.
      var _ = socket.ask(new TestMessage.Echo(DeviceSocket.randomSeed()));
    } catch (ReadProblem refusal) {
      refuse(socket, refusal);
    } catch (RuntimeException e) {
      LOG.debug("A device cannot be admitted now: {}", e.getMessage());
      socket.drop("It cannot read the chain now.");
    }
  }

  /** Addresses are shortened, because a close frame has little room. */
  private static void refuse(DeviceSocket socket, ReadProblem refusal) {
    socket.refuse(
        String.valueOf(refusal.getMessage()).replaceAll("(0x\\p{XDigit}{6})\\p{XDigit}{34}", "$1"));
  }

  private synchronized void add(Link link) {
    Link earlier = devices.remove(link.device());
    if (earlier != null) {
      earlier.socket().refuse("Another process has connected with this device's key.");
    }
    requireRoom();
    if (devices.values().stream()
            .filter(other -> isSameSite(other.address(), link.address()))
            .count()
        >= PER_SITE_MAX) {
      throw new ReadProblem(
          503, "BUSY", "It measures at most " + PER_SITE_MAX + " devices of one /24 or /48.");
    }
    devices.put(link.device(), link);
  }

  private synchronized void addSeed(long id, DeviceSocket socket) {
    DeviceSocket earlier = seeds.remove(id);
    if (earlier != null) {
      earlier.refuse("Another process now offers this file.");
    }
    requireRoom();
    seeds.put(id, socket);
  }

  private void requireRoom() {
    seeds.values().removeIf(socket -> !socket.isOpen());
    if (all().size() + seeds.size() >= devicesMax) {
      throw new ReadProblem(
          503,
          "BUSY",
          "It has reached its limit of " + devicesMax + " devices (telemetry.measuredDevicesMax).");
    }
  }

  /** Follows a change of the device's stake or class. */
  void readmit(Link link) {
    try {
      Link renewed =
          new Link(chain.admit(link.device()), link.address(), link.subnet(), link.socket());
      synchronized (this) {
        devices.replace(link.device(), link, renewed);
      }
    } catch (ReadProblem refusal) {
      refuse(link.socket(), refusal);
    }
  }

  synchronized List<Link> all() {
    devices.values().removeIf(link -> !link.socket().isOpen());
    return List.copyOf(devices.values());
  }

  synchronized Optional<Link> find(Address device) {
    return Optional.ofNullable(devices.get(device)).filter(link -> link.socket().isOpen());
  }

  synchronized Optional<DeviceSocket> seed(long id) {
    return Optional.ofNullable(seeds.get(id)).filter(DeviceSocket::isOpen);
  }

  public int count() {
    return all().size();
  }

  @Override
  public synchronized void close() {
    Stream.concat(devices.values().stream().map(Link::socket), seeds.values().stream())
        .forEach(socket -> socket.drop("It is stopping."));
  }
}
