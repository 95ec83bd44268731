package network.assay.contracts.client.chains;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.protocol.Address;

/** A public chain that Assay knows by name. A preset holds no endpoint. */
public enum ChainPreset {
  SEPOLIA(11_155_111, Stack.ETHEREUM, usdc("0x1c7d4b196cb0c7b01d743fbc6116a902379c7238", "USDC")),
  HOODI(560_048, Stack.ETHEREUM, Optional.empty()),
  BASE_SEPOLIA(84_532, Stack.BASE, usdc("0x036cbd53842c5426634e7929541ec2318f3dcf7e", "USDC")),
  OP_SEPOLIA(11_155_420, Stack.OP, usdc("0x5fd84259d66cd46123540766be93dfe6d43130d7", "USDC")),
  ARBITRUM_SEPOLIA(
      421_614, Stack.ARBITRUM, usdc("0x75faf114eafb1bdbe2f0316df893fd58ce46aa4d", "USD Coin"));

  /** What can seed the selection of an appeal panel. */
  public enum Randomness {
    /** The beacon chain's RANDAO, in each header. */
    RANDAO,
    /** The RANDAO of a recent Ethereum block that the sequencer selects, in each header. */
    PARENT_RANDAO,
    /** Only the value of {@code blockhash}, which the sequencer can influence. */
    BLOCK_HASH
  }

  /** Circle's USDC, with its EIP-712 name and version. */
  public record Usdc(Address address, String name, String version) {}

  private enum Stack {
    ETHEREUM(12_000, 12_000, 768, Randomness.RANDAO),
    OP(2_000, 2_000, 1_800, Randomness.PARENT_RANDAO),
    BASE(200, 200, 1_800, Randomness.PARENT_RANDAO),
    ARBITRUM(250, 12_000, 900, Randomness.BLOCK_HASH);

    private final long blockMs;
    private final long contractBlockMs;
    private final long finalityS;
    private final Randomness randomness;

    Stack(long blockMs, long contractBlockMs, long finalityS, Randomness randomness) {
      this.blockMs = blockMs;
      this.contractBlockMs = contractBlockMs;
      this.finalityS = finalityS;
      this.randomness = randomness;
    }
  }

  private final long chainId;
  private final Stack stack;

  @SuppressWarnings("ImmutableEnumChecker") // Address never exposes its bytes.
  private final Optional<Usdc> usdc;

  ChainPreset(long chainId, Stack stack, Optional<Usdc> usdc) {
    this.chainId = chainId;
    this.stack = stack;
    this.usdc = usdc;
  }

  public static Optional<ChainPreset> of(long chainId) {
    return Arrays.stream(values()).filter(preset -> preset.chainId == chainId).findFirst();
  }

  /** The preset with this {@link #id}. */
  public static Optional<ChainPreset> named(String id) {
    return Arrays.stream(values()).filter(preset -> preset.id().equals(id)).findFirst();
  }

  /** The name on the command line, such as {@code base-sepolia}. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public long chainId() {
    return chainId;
  }

  /** The usual time between blocks. */
  public Duration blockTime() {
    return Duration.ofMillis(stack.blockMs);
  }

  /** The time per step of {@code block.number}. On Arbitrum that is Ethereum's block number. */
  public Duration contractBlockTime() {
    return Duration.ofMillis(stack.contractBlockMs);
  }

  /** The usual time until a block can no longer be reorganised. */
  public Duration finality() {
    return Duration.ofSeconds(stack.finalityS);
  }

  public Randomness randomness() {
    return stack.randomness;
  }

  /** Empty if Circle issues no USDC on this chain. */
  public Optional<Usdc> usdc() {
    return usdc;
  }

  private static Optional<Usdc> usdc(String address, String name) {
    return Optional.of(new Usdc(Address.fromHex(address), name, "2"));
  }
}
