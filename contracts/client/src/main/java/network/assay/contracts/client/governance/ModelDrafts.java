package network.assay.contracts.client.governance;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import network.assay.contracts.bindings.abi.ModelRegistryAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ModelNames;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Drafts changes to the network's list of models. */
public final class ModelDrafts {
  private final AssayContracts contracts;
  private final Address governor;

  /** A model that a name or id refers to. A built-in one has no catalog entry. */
  private record Model(Bytes32 id, ModelCalls.Terms terms, Optional<CatalogCalls.Entry> entry) {}

  public ModelDrafts(AssayContracts contracts) {
    this.contracts = contracts;
    this.governor = contracts.governance().manager();
  }

  /** Lists built-in or published models under the governor, which reserves their names. */
  public Draft list(List<String> namesOrIds) {
    List<ContractCall> calls = new ArrayList<>();
    List<Draft.Change> changes = new ArrayList<>();
    List<CatalogCalls.Entry> catalog = catalog();
    for (String name : namesOrIds) {
      Model model = find(name, catalog);
      Optional<ModelCalls.Entry> listed = contracts.models().find(governor, model.id());
      if (listed.filter(ModelCalls.Entry::revoked).isPresent()) {
        throw new GovernanceException("The network has revoked " + name + ". That is permanent.");
      }
      ContractCall register = call(contracts.models().register("-", model.terms()));
      if (listed.isEmpty() && !calls.contains(register)) {
        calls.add(register);
        model.entry().ifPresent(entry -> calls.add(publish(entry)));
        String current =
            model.entry().map(entry -> "added by " + entry.registrar()).orElse("built in");
        changes.add(new Draft.Change(name, current, "listed by the network as " + model.id()));
      }
    }
    return new Draft(calls, changes, jobsOnly(namesOrIds));
  }

  private static List<String> jobsOnly(List<String> names) {
    return names.stream()
        .filter(name -> BuiltInModels.terms(name).isPresent())
        .map(name ->
            name
                + " is built in, and is sold only as jobs. To sell its answers, list a hub id with --convert.")
        .toList();
  }

  /** Lists a model together with its manifest, whatever others have published under its name. */
  public Draft listNew(ModelCalls.Terms terms, byte[] manifest) {
    if (contracts.models().find(governor, terms.id()).isPresent()) {
      return list(List.of(terms.id().hex()));
    }
    return new Draft(
        List.of(
            call(contracts.models().register("-", terms)),
            call(contracts.catalog().publish("-", governor, terms.id(), manifest))),
        List.of(
            new Draft.Change(
                nameOf(manifest), "not listed", "listed by the network as " + terms.id())),
        List.of());
  }

  private ContractCall publish(CatalogCalls.Entry entry) {
    return call(contracts.catalog().publish("-", governor, entry.id(), entry.manifest()));
  }

  /** Revokes one registrar's entry, which burns its bond. The default registrar is the network. */
  public Draft revoke(String nameOrId, Optional<Address> registrar) {
    Bytes32 id =
        nameOrId.matches("0x[0-9a-f]{64}")
            ? Bytes32.fromHex(nameOrId)
            : find(nameOrId, catalog()).id();
    Address owner = registrar.orElse(governor);
    Optional<ModelCalls.Entry> entry = contracts.models().find(owner, id);
    if (entry.isEmpty()) {
      throw new GovernanceException(
          "%s has no entry for %s. ./assay models ls shows the registrar; give it with --registrar."
              .formatted(registrar.map(Address::hex).orElse("The network"), nameOrId));
    }
    String data = ModelRegistryAbi.revoke(owner, id, Bytes32.ZERO).data();
    ContractCall revoke = new ContractCall(contracts.deployment().place("ModelRegistry"), data);
    return Draft.of(entry.get().revoked() ? List.of() : List.of(revoke));
  }

  private Model find(String nameOrId, List<CatalogCalls.Entry> catalog) {
    Optional<ModelCalls.Terms> builtIn = BuiltInModels.terms(nameOrId);
    if (builtIn.isPresent()) {
      return new Model(builtIn.get().id(), builtIn.get(), Optional.empty());
    }
    CatalogCalls.Entry entry = published(nameOrId, catalog);
    ModelCalls.Terms terms =
        contracts.models().find(entry.registrar(), entry.id()).orElseThrow().terms();
    if (!terms.family().equals(Keccak.hashUtf8(nameOf(entry.manifest())))) {
      throw new GovernanceException(
          "The model " + entry.id() + " is registered under another name than its manifest's.");
    }
    return new Model(entry.id(), terms, Optional.of(entry));
  }

  /** Anyone can publish under any name, so an ambiguous name is refused. */
  private static CatalogCalls.Entry published(String nameOrId, List<CatalogCalls.Entry> catalog) {
    List<CatalogCalls.Entry> matches =
        catalog.stream()
            .filter(entry ->
                entry.id().hex().equalsIgnoreCase(nameOrId)
                    || (!nameOrId.startsWith("0x") && nameOf(entry.manifest()).equals(nameOrId)))
            .toList();
    if (matches.isEmpty()) {
      throw Units.expected(
          "a hub id with --convert, a model that ./assay models add has published, or one of "
              + String.join(", ", ModelNames.all()),
          nameOrId);
    }
    if (matches.stream().map(CatalogCalls.Entry::id).distinct().count() > 1) {
      throw new GovernanceException(
          "Several models are named %s. Give one of their ids: %s."
              .formatted(
                  nameOrId,
                  matches.stream()
                      .map(entry -> entry.id() + " (added by " + entry.registrar() + ")")
                      .collect(Collectors.joining(", "))));
    }
    return matches.getFirst();
  }

  private List<CatalogCalls.Entry> catalog() {
    if (contracts.deployment().find(CatalogCalls.CONTRACT).isEmpty()) {
      return List.of();
    }
    CatalogCalls catalog = contracts.catalog();
    return LongStream.range(0, catalog.count())
        .mapToObj(catalog::entry)
        .filter(CatalogCalls.Entry::listed)
        .toList();
  }

  /** The name in a manifest. Empty if it has none or is not JSON. */
  static String nameOf(byte[] manifest) {
    try {
      return JsonMapper.shared().readTree(manifest).path("name").asString("");
    } catch (JacksonException e) {
      return "";
    }
  }

  private static ContractCall call(TxIntent intent) {
    return new ContractCall(intent.to().orElseThrow(), intent.data());
  }
}
