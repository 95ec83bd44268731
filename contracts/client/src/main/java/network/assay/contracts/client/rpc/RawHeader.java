package network.assay.contracts.client.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Keccak;
import org.web3j.rlp.RlpEncoder;
import org.web3j.rlp.RlpList;
import org.web3j.rlp.RlpString;
import org.web3j.rlp.RlpType;
import tools.jackson.databind.JsonNode;

/**
 * Rebuilds the hashed RLP encoding of a block header from its JSON-RPC fields. See Yellow Paper
 * 4.4, and EIP-1559, 4895, 4844, 4788, 7685, 7928 and 7843 for fields that older blocks lack.
 */
public final class RawHeader {
  private static final int MEMBER_BYTES_MAX = 256;
  private static final List<String> MEMBERS =
      List.of(
          "parentHash",
          "sha3Uncles",
          "miner",
          "stateRoot",
          "transactionsRoot",
          "receiptsRoot",
          "logsBloom",
          "#difficulty",
          "#number",
          "#gasLimit",
          "#gasUsed",
          "#timestamp",
          "extraData",
          "mixHash",
          "nonce",
          "#baseFeePerGas",
          "withdrawalsRoot",
          "#blobGasUsed",
          "#excessBlobGas",
          "parentBeaconBlockRoot",
          "requestsHash",
          "blockAccessListHash",
          "#slotNumber");

  /** The fields that endpoints return with a header, but that are not part of its hash. */
  private static final Set<String> NOT_HASHED =
      Set.of(
          "hash",
          "size",
          "totalDifficulty",
          "transactions",
          "uncles",
          "withdrawals",
          "author",
          "l1BlockNumber",
          "sendCount",
          "sendRoot");

  private RawHeader() {}

  /**
   * Returns the RLP encoding of a block's header.
   *
   * @throws RpcException.Malformed if it does not hash to the block's hash, because the endpoint is
   *     faulty or the chain's headers have unknown fields
   */
  public static byte[] read(RpcNode node, long number) {
    return node.call(
        "eth_getBlockByNumber", List.of(RpcHex.ofQuantity(number), false), RawHeader::of);
  }

  /** Returns why contracts cannot read RANDAO from this chain's headers, or empty if they can. */
  public static Optional<String> randaoProblem(RpcNode node) {
    return node.call("eth_getBlockByNumber", List.of("latest", false), RawHeader::randaoProblemOf);
  }

  static Optional<String> randaoProblemOf(JsonNode block) {
    if (!Keccak.hash(encode(block)).hex().equals(block.path("hash").asString(""))) {
      return Optional.of("The latest header does not hash to its block's hash. " + cause(block));
    }
    boolean genesis = RpcHex.quantityLong(block.path("number").asString("")) == 0;
    return !genesis && block.path("mixHash").asString("0x").matches("0x0*")
        ? Optional.of("The headers of this chain carry no RANDAO.")
        : Optional.empty();
  }

  /** Returns the latest {@code block.number} as contracts see it: on Arbitrum, the L1 number. */
  public static long contractBlockNumber(RpcNode node) {
    return node.call(
        "eth_getBlockByNumber", List.of("latest", false), RawHeader::contractBlockNumberOf);
  }

  static long contractBlockNumberOf(JsonNode block) {
    String field = block.hasNonNull("l1BlockNumber") ? "l1BlockNumber" : "number";
    return RpcHex.quantityLong(block.path(field).asString(""));
  }

  private static byte[] encode(JsonNode block) {
    List<RlpType> members = new ArrayList<>();
    for (String member : MEMBERS) {
      boolean isQuantity = member.startsWith("#");
      JsonNode value = block.path(isQuantity ? member.substring(1) : member);
      if (value.isMissingNode() || value.isNull()) {
        continue;
      }
      String text = value.asString("");
      members.add(
          isQuantity
              ? RlpString.create(RpcHex.quantity(text))
              : RlpString.create(RpcHex.bytes(text, MEMBER_BYTES_MAX)));
    }
    return RlpEncoder.encode(new RlpList(members));
  }

  static byte[] of(JsonNode block) {
    byte[] header = encode(block);
    String want = block.path("hash").asString("");
    if (!Keccak.hash(header).hex().equals(want)) {
      throw new IllegalArgumentException(
          "expected a header that hashes to " + want + ", got fields that do not. " + cause(block));
    }
    return header;
  }

  private static String cause(JsonNode block) {
    List<String> unknown =
        block.propertyNames().stream()
            .filter(name -> !MEMBERS.contains(name) && !MEMBERS.contains("#" + name))
            .filter(name -> !NOT_HASHED.contains(name) && block.hasNonNull(name))
            .limit(4)
            .map(name -> name.replaceAll("\\W", "?"))
            .toList();
    return unknown.isEmpty()
        ? "The endpoint is wrong, or this chain does not hash headers as Ethereum does."
        : "Unknown fields %s suggest a fork after Amsterdam. Update Assay.".formatted(unknown);
  }
}
