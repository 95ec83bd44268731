package network.assay.oracle.report.telemetry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;

/**
 * Fetches and checks the members' lists and manifests for one hour. A faulty member can send
 * different data to each oracle or in each round, so only each member's first list and first two
 * manifests are kept.
 */
final class Proposals {
  /**
   * The maximum number of manifests kept per member. An honest member proposes one manifest, and
   * may later adopt an empty manifest to skip the hour.
   */
  private static final int PER_MEMBER_MAX = 2;

  private final Agreement.Parts parts;
  private final long hour;
  private final Reporter.Anchor anchor;
  private final Committee committee;
  private final Map<Address, BatchList> listOf = new HashMap<>();
  private final Map<Bytes32, BatchList> listByHash = new HashMap<>();
  private final Map<Bytes32, Proposal> byHash = new HashMap<>();
  private final Map<Address, List<Proposal>> byMember = new HashMap<>();

  Proposals(Agreement.Parts parts, long hour, Reporter.Anchor anchor) {
    this.parts = parts;
    this.hour = hour;
    this.anchor = anchor;
    this.committee = anchor.committee();
  }

  void add(BatchList list) {
    listOf.put(list.signer(), list);
    listByHash.put(list.hash(), list);
  }

  int listCount() {
    return listOf.size();
  }

  Optional<Proposal> firstOf(Address member) {
    return byMember.getOrDefault(member, List.of()).stream().findFirst();
  }

  /**
   * Returns an empty manifest (no batch or measurement qualifies), if one is known. Such a manifest
   * proves that every batch is missing from at least one honest oracle.
   */
  Optional<Proposal> empty() {
    return byHash.values().stream().filter(Proposal::isEmpty).findFirst();
  }

  /** Builds a manifest from all lists that this oracle holds. Requires a quorum of lists. */
  Proposal draft() {
    List<BatchList> lists =
        committee.keys().stream().map(listOf::get).filter(Objects::nonNull).toList();
    return check(manifest(lists.stream().map(BatchList::hash).toList()), lists);
  }

  void add(Address member, Proposal proposal) {
    List<Proposal> ofMember = byMember.computeIfAbsent(member, _ -> new ArrayList<>());
    if (ofMember.stream().noneMatch(known -> known.manifest().equals(proposal.manifest()))) {
      ofMember.add(proposal);
    }
  }

  void fetchLists(Map<Address, HourStatus> statuses) {
    Map<Address, List<Bytes32>> wanted = new HashMap<>();
    statuses.forEach((member, status) -> {
      if (!listOf.containsKey(member)) {
        wanted.put(member, List.of(status.list()));
      }
    });
    fetch(wanted, this::list)
        .forEach((member, lists) ->
            lists.stream()
                .filter(list -> list.signer().equals(member) && list.hour() == hour)
                .forEach(this::add));
  }

  void fetchManifests(Map<Address, HourStatus> statuses) {
    Map<Address, List<Bytes32>> wanted = new HashMap<>();
    statuses.forEach((member, status) -> {
      if (!status.manifest().isZero()
          && byMember.getOrDefault(member, List.of()).size() < PER_MEMBER_MAX) {
        Proposal known = byHash.get(status.manifest());
        if (known == null) {
          wanted.put(member, List.of(status.manifest()));
        } else {
          add(member, known);
        }
      }
    });
    Map<Address, Manifest> manifests = new HashMap<>();
    fetch(wanted, Manifest::decode)
        .forEach((member, found) ->
            found.stream()
                .filter(manifest -> manifest.lists().size() <= committee.n())
                .filter(manifest -> manifest.equals(manifest(manifest.lists())))
                .forEach(manifest -> manifests.put(member, manifest)));
    resolve(manifests);
  }

  /** Fetches missing lists from the proposer, so that a faulty proposer delays only itself. */
  private void resolve(Map<Address, Manifest> manifests) {
    Map<Address, List<Bytes32>> wanted = new HashMap<>();
    manifests.forEach((member, manifest) ->
        wanted.put(
            member, manifest.lists().stream().filter(h -> !listByHash.containsKey(h)).toList()));
    Map<Address, List<BatchList>> fetched = fetch(wanted, this::list);
    manifests.forEach((member, manifest) -> {
      Map<Bytes32, BatchList> known = new HashMap<>(listByHash);
      fetched.getOrDefault(member, List.of()).forEach(list -> known.put(list.hash(), list));
      List<BatchList> lists =
          manifest.lists().stream().map(known::get).filter(Objects::nonNull).toList();
      applyIfValid(selected -> check(manifest, selected), lists)
          .ifPresent(valid -> add(member, valid));
    });
  }

  private Proposal check(Manifest manifest, List<BatchList> lists) {
    Proposal proposal =
        byHash.computeIfAbsent(
            manifest.hash(), _ -> new Proposal(manifest, lists, manifest.count(committee, lists)));
    lists.forEach(list -> listByHash.put(list.hash(), list));
    return proposal;
  }

  private Manifest manifest(List<Bytes32> lists) {
    return new Manifest(hour, committee.epoch(), anchor.lastBlock(), anchor.lastBlockHash(), lists);
  }

  private BatchList list(byte[] bytes) {
    return BatchList.decode(bytes, parts.domain());
  }

  /** Fetches inputs, and drops any that are unrequested, have the wrong hash or do not decode. */
  private <T> Map<Address, List<T>> fetch(
      Map<Address, List<Bytes32>> wanted, Function<byte[], T> decode) {
    wanted.values().removeIf(List::isEmpty);
    Map<Address, List<T>> decoded = new HashMap<>();
    parts
        .peers()
        .inputs(wanted)
        .forEach((member, inputs) -> {
          List<T> valid = new ArrayList<>();
          for (Bytes32 hash : wanted.getOrDefault(member, List.of())) {
            byte[] bytes = inputs.get(hash);
            if (bytes != null && Keccak.hash(bytes).equals(hash)) {
              applyIfValid(decode, bytes).ifPresent(valid::add);
            }
          }
          decoded.put(member, valid);
        });
    return decoded;
  }

  private static <A, T> Optional<T> applyIfValid(Function<A, T> check, A untrusted) {
    try {
      return Optional.of(check.apply(untrusted));
    } catch (ProtocolException _) {
      return Optional.empty();
    }
  }
}
