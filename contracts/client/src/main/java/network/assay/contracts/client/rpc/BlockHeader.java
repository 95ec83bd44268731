package network.assay.contracts.client.rpc;

import java.math.BigInteger;

/**
 * The fields of a block header that Assay uses.
 *
 * @param timestampS chain time, Unix seconds
 * @param baseFeePerGas wei per gas; 0 if the chain has no base fee
 * @param logsBloom 256 bytes as 0x hexadecimal
 */
public record BlockHeader(
    long number,
    String hash,
    String parentHash,
    long timestampS,
    BigInteger baseFeePerGas,
    long gasLimit,
    String logsBloom) {
  public BlockRef ref() {
    return new BlockRef(number, hash);
  }
}
