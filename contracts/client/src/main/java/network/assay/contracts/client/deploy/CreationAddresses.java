package network.assay.contracts.client.deploy;

import network.assay.contracts.bindings.ContractFactory;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;

/** Predicts the addresses of contracts created by CREATE, CREATE2, or CREATE2 and then CREATE. */
public final class CreationAddresses {
  /**
   * The address of the deterministic deployment proxy on nearly every chain. Its calldata is a salt
   * and init code for CREATE2. See github.com/Arachnid/deterministic-deployment-proxy.
   */
  static final Address DETERMINISTIC_PROXY =
      Address.fromHex("0x4e59b44847b379578588920ca78fbf26c0b4956c");

  private static final Bytes32 FACTORY_SALT = Keccak.hashUtf8("assay/contract-factory/1");

  /** The largest init code that EIP-3860 allows. */
  private static final int INIT_CODE_BYTES_MAX = 49_152;

  /** The init code of the factory's intermediate proxy, copied from ContractFactory.PROXY. */
  private static final String PROXY = "0x67363d3d37363d34f03d5260086018f3";

  private CreationAddresses() {}

  /** Returns the ContractFactory's address, which is the same for every deployer. */
  static Address factory() {
    return create2(
        DETERMINISTIC_PROXY,
        FACTORY_SALT,
        Keccak.hash(Hex.decode(factoryInitCode(), INIT_CODE_BYTES_MAX)));
  }

  static String factoryCalldata() {
    return Hex.encode(
        Bytes.start()
            .raw(FACTORY_SALT)
            .raw(Hex.decode(factoryInitCode(), INIT_CODE_BYTES_MAX))
            .toArray());
  }

  static String factoryInitCode() {
    return prefixed(ContractFactory.BINARY);
  }

  public static String prefixed(String binary) {
    return binary.startsWith("0x") ? binary : "0x" + binary;
  }

  /** Predicts the address that the factory gives a contract, like ContractFactory.addressOf. */
  static Address of(Address deployer, Bytes32 salt) {
    byte[] padded = Bytes.start().raw(new byte[12]).raw(deployer).raw(salt).toArray();
    Address proxy = create2(factory(), Keccak.hash(padded), Keccak.hash(Hex.decode(PROXY, 32)));
    return made(proxy, 1);
  }

  /**
   * Returns a CREATE address: the last 20 bytes of H(rlp([maker, nonce])) (Yellow Paper, (92)).
   *
   * @param nonce the creator's nonce, from 1 (a contract's first) to 127
   */
  static Address made(Address maker, int nonce) {
    if (nonce < 1 || nonce > 127) {
      throw new IllegalArgumentException("expected a nonce of 1 to 127, got " + nonce);
    }
    byte[] rlp = Bytes.start().u8(0xd6).u8(0x94).raw(maker).u8(nonce).toArray();
    return Address.of(Keccak.hash(rlp).toArray(), 12);
  }

  /** CREATE2: the last 20 bytes of H(0xff ‖ maker ‖ salt ‖ H(init code)). Source: EIP-1014. */
  private static Address create2(Address maker, Bytes32 salt, Bytes32 codeHash) {
    byte[] body = Bytes.start().u8(0xff).raw(maker).raw(salt).raw(codeHash).toArray();
    return Address.of(Keccak.hash(body).toArray(), 12);
  }
}
