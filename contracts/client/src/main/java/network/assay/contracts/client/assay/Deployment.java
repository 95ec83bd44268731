package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.DeploymentStep.Argument;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.payment.PaymentMethods;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.RawValue;

/**
 * The address book of one deployment: its contracts' addresses and constructor arguments.
 *
 * @param deployBlock the block before which none of the contracts existed
 * @param tokenName the name in the token's EIP-712 domain
 * @param contracts all deployed contracts by name; may be empty in a hand-written address book
 */
public record Deployment(
    long chainId,
    long deployBlock,
    Address token,
    String tokenName,
    String tokenVersion,
    Address devices,
    Address committee,
    Address vault,
    Address stake,
    Address market,
    Address settlement,
    Map<String, Contract> contracts) {
  /** The name prefix of replaced contracts. Each further replacement adds the prefix again. */
  public static final String PREVIOUS = "Previous";

  private static final String FORMAT = "assay-deployment/1";
  private static final String COMMITTEE = "OracleCommittee";
  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  /** A parsing limit, well above the roughly thirty contracts of a deployment. */
  private static final int CONTRACTS_MAX = 100;

  private static final int ARGUMENTS_MAX = 100;

  /**
   * One deployed contract.
   *
   * @param codeHash keccak256 of its runtime code, immutables included
   * @param initCodeHash keccak256 of its init code
   * @param constructorArguments ABI-encoded hex; empty for NetworkReports, whose arguments are long
   * @param arguments the arguments in readable form, each with its unit and its getter
   */
  public record Contract(
      Address address,
      Bytes32 codeHash,
      Bytes32 initCodeHash,
      String constructorArguments,
      List<Argument> arguments) {
    public Contract {
      arguments = List.copyOf(arguments);
    }
  }

  public Deployment {
    contracts = Collections.unmodifiableMap(new LinkedHashMap<>(contracts));
  }

  /** Creates an address book with only the core contracts' addresses. */
  public Deployment(
      long chainId,
      long deployBlock,
      Address token,
      String tokenName,
      String tokenVersion,
      Address devices,
      Address committee,
      Address vault,
      Address stake,
      Address market,
      Address settlement) {
    this(
        chainId,
        deployBlock,
        token,
        tokenName,
        tokenVersion,
        devices,
        committee,
        vault,
        stake,
        market,
        settlement,
        Map.of());
  }

  /** Returns a contract's address by its name in contracts/src, or empty if it is not listed. */
  public Optional<Address> find(String contract) {
    return Optional.ofNullable(contracts.get(contract)).map(Contract::address);
  }

  /** The name of a contract in contracts/src, without the prefixes that upgrades have added. */
  public static String sourceName(String name) {
    return name.replaceFirst("^(" + PREVIOUS + ")+", "");
  }

  /** Every inference market that the network has had, including replaced and retired ones. */
  public List<Address> allInferenceMarkets() {
    return contracts.keySet().stream()
        .filter(name -> sourceName(name).equals(InferenceCalls.CONTRACT))
        .map(this::place)
        .toList();
  }

  /** Whether the token is a test token without value: TestDollar or TeamDollar. */
  public boolean hasTestToken() {
    return Stream.of("TestDollar", "TeamDollar")
        .map(this::find)
        .anyMatch(Optional.of(token)::equals);
  }

  /** Like {@link #find}, but throws {@link ProtocolException} if the contract is not listed. */
  public Address place(String contract) {
    return find(contract)
        .orElseThrow(() ->
            new ProtocolException("MALFORMED_ADDRESS_BOOK", "the contract " + contract, "none"));
  }

  /** Whether this address book was written by an upgrade of the deployment. */
  public boolean isUpgraded() {
    return contracts.containsKey(PREVIOUS + "JobMarket");
  }

  /** Returns the original JobMarket, whose address is fixed in the vault and stake manager. */
  public Address firstMarket() {
    return find(PREVIOUS + "JobMarket").orElse(market);
  }

  /** Returns the original Settlement, whose address is fixed in the vault and stake manager. */
  public Address firstSettlement() {
    return find(PREVIOUS + "Settlement").orElse(settlement);
  }

  /** Returns a contract's constructor argument, or throws if the address book lacks it. */
  public String argument(String contract, String name) {
    return findArgument(contract, name)
        .orElseThrow(() ->
            new ProtocolException(
                "MALFORMED_ADDRESS_BOOK", "the argument " + name + " of " + contract, "none"));
  }

  Optional<String> findArgument(String contract, String name) {
    return Optional.ofNullable(contracts.get(contract)).stream()
        .flatMap(each -> each.arguments().stream())
        .filter(each -> each.name().equals(name))
        .map(Argument::value)
        .findFirst();
  }

  /** Returns the JobMarket's EIP-712 domain, used for example by Order and WorkCommit. */
  public Eip712Domain marketDomain() {
    return Eip712Domain.assay(chainId, market);
  }

  public Markets markets() {
    return new Markets(
        marketDomain(), find("RateMarket").map(at -> Eip712Domain.assay(chainId, at)));
  }

  /**
   * Returns the digest of the initial committee (epoch 1), or empty for a hand-written address
   * book. Later committees must be read from the chain.
   */
  public Optional<Bytes32> firstCommittee() {
    return find(COMMITTEE)
        .map(at ->
            new Committee(
                    1,
                    firstCommitteeKeys(),
                    list(argument(COMMITTEE, "pins")).map(Bytes32::fromHex).toList())
                .digest(chainId, at));
  }

  /** Returns the oracle keys of epoch 1, or an empty list for a hand-written address book. */
  public List<Address> firstCommitteeKeys() {
    return find(COMMITTEE).isEmpty()
        ? List.of()
        : list(argument(COMMITTEE, "keys")).map(Address::fromHex).toList();
  }

  /** Splits the text of a list-valued {@link Argument}, such as "[a, b]", into its elements. */
  private static Stream<String> list(String value) {
    return Stream.of(value.replaceAll("^\\[|]$", "").split(", ", -1));
  }

  /**
   * Returns the deployment section of a receipt.
   *
   * @param lane the payment method; token and vault are included only for EIP-3009 (lane 1)
   */
  public Receipt.Deployment inReceipt(int lane, boolean isMetered) {
    boolean isSigned = lane == PaymentMethods.EIP3009;
    return new Receipt.Deployment(
        Long.toString(chainId),
        market.hex(),
        settlement.hex(),
        committee.hex(),
        isSigned ? vault.hex() : Address.ZERO.hex(),
        isSigned ? token.hex() : Address.ZERO.hex(),
        isSigned ? tokenName : "",
        isSigned ? tokenVersion : "",
        isMetered ? place("RateMarket").hex() : "");
  }

  public Set<Address> marketAddresses() {
    return find("RateMarket").map(metered -> Set.of(market, metered)).orElse(Set.of(market));
  }

  /** Returns the EIP-712 domain in which a Report is signed. */
  public Eip712Domain settlementDomain() {
    return Eip712Domain.assay(chainId, settlement);
  }

  /** Returns the EIP-712 domain in which a DeviceRegistration is signed. */
  public Eip712Domain devicesDomain() {
    return Eip712Domain.assay(chainId, devices);
  }

  /** Returns the EIP-712 domain of oracles' messages to each other and to devices. */
  public Eip712Domain committeeDomain() {
    return Eip712Domain.assay(chainId, committee);
  }

  /** Returns the token's EIP-712 domain, in which EIP-3009 payments are signed. */
  public Eip712Domain tokenDomain() {
    return new Eip712Domain(tokenName, tokenVersion, BigInteger.valueOf(chainId), token);
  }

  /** Serialises the address book as JSON, with numbers and addresses as strings. */
  public byte[] toJson() {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("format", FORMAT);
    out.put("chainId", Long.toString(chainId));
    out.put("deployBlock", Long.toString(deployBlock));
    out.put("token", token.hex());
    out.put("tokenName", tokenName);
    out.put("tokenVersion", tokenVersion);
    out.put("devices", devices.hex());
    out.put("committee", committee.hex());
    out.put("vault", vault.hex());
    out.put("stake", stake.hex());
    out.put("market", market.hex());
    out.put("settlement", settlement.hex());
    Map<String, Object> made = new LinkedHashMap<>();
    // Write each contract without indentation: released clients read at most 64 KiB.
    contracts.forEach((name, each) ->
        made.put(name, new RawValue(JsonMapper.shared().writeValueAsString(members(each)))));
    out.put("contracts", made);
    return MAPPER.writeValueAsBytes(out);
  }

  private static Map<String, Object> members(Contract each) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("address", each.address().hex());
    out.put("codeHash", each.codeHash().hex());
    out.put("initCodeHash", each.initCodeHash().hex());
    out.put("constructorArguments", each.constructorArguments());
    out.put("arguments", each.arguments().stream().map(Deployment::members).toList());
    return out;
  }

  private static Map<String, String> members(Argument each) {
    Map<String, String> out = new LinkedHashMap<>();
    out.put("name", each.name());
    out.put("value", each.value());
    out.put("unit", each.unit());
    out.put("read", each.read());
    return out;
  }

  /** Parses an address book. The exception names any missing or malformed field. */
  public static Deployment parse(byte[] json) {
    JsonNode in;
    try {
      in = MAPPER.readTree(json);
    } catch (JacksonException e) {
      throw new ProtocolException("MALFORMED_ADDRESS_BOOK", "JSON", e.getOriginalMessage());
    }
    if (!FORMAT.equals(text(in, "format"))) {
      throw new ProtocolException("MALFORMED_ADDRESS_BOOK", "format " + FORMAT, text(in, "format"));
    }
    return new Deployment(
        number(in, "chainId"),
        number(in, "deployBlock"),
        Address.fromHex(text(in, "token")),
        text(in, "tokenName"),
        text(in, "tokenVersion"),
        Address.fromHex(text(in, "devices")),
        Address.fromHex(text(in, "committee")),
        Address.fromHex(text(in, "vault")),
        Address.fromHex(text(in, "stake")),
        Address.fromHex(text(in, "market")),
        Address.fromHex(text(in, "settlement")),
        contracts(in));
  }

  private static Map<String, Contract> contracts(JsonNode in) {
    Map<String, Contract> out = new LinkedHashMap<>();
    JsonNode all = in.path("contracts");
    if (all.size() > CONTRACTS_MAX) {
      throw new ProtocolException(
          "MALFORMED_ADDRESS_BOOK", "at most " + CONTRACTS_MAX + " contracts", "" + all.size());
    }
    for (Map.Entry<String, JsonNode> each : all.properties()) {
      out.put(
          each.getKey(),
          new Contract(
              Address.fromHex(text(each.getValue(), "address")),
              Bytes32.fromHex(text(each.getValue(), "codeHash")),
              Bytes32.fromHex(text(each.getValue(), "initCodeHash")),
              text(each.getValue(), "constructorArguments"),
              arguments(each.getValue().path("arguments"))));
    }
    return out;
  }

  private static List<Argument> arguments(JsonNode in) {
    if (in.size() > ARGUMENTS_MAX) {
      throw new ProtocolException(
          "MALFORMED_ADDRESS_BOOK", "at most " + ARGUMENTS_MAX + " arguments", "" + in.size());
    }
    return in.valueStream()
        .map(each ->
            new Argument(
                text(each, "name"), text(each, "value"), text(each, "unit"), text(each, "read")))
        .toList();
  }

  private static String text(JsonNode in, String name) {
    JsonNode value = in.path(name);
    if (!value.isString()) {
      throw new ProtocolException(
          "MALFORMED_ADDRESS_BOOK", "a text member " + name, value.toString());
    }
    return value.asString();
  }

  private static long number(JsonNode in, String name) {
    try {
      return Long.parseLong(text(in, name));
    } catch (NumberFormatException e) {
      throw new ProtocolException("MALFORMED_ADDRESS_BOOK", name + " as a number", text(in, name));
    }
  }

  /** Returns the addresses of the six core contracts, for filtering event logs. */
  public List<Address> eventSources() {
    return List.of(market, settlement, stake, devices, committee, vault);
  }
}
