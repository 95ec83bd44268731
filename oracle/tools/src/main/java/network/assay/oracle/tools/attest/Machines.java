package network.assay.oracle.tools.attest;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.internal.BoardRule;

/** Groups the pieces of a file by machine, for the rules that concern a host with its GPUs. */
record Machines(List<Piece> pieces) {

  /** An appraisal, followed by those that it rests on. */
  static Stream<Appraisal> layers(Appraisal top) {
    return Stream.concat(Stream.of(top), top.underlying().stream().flatMap(Machines::layers));
  }

  /** A response can have several quotes of one machine, such as the one in its TLS certificate. */
  static boolean isSame(Appraisal one, Appraisal other) {
    return layers(one)
        .anyMatch(layer ->
            layers(other)
                .anyMatch(below ->
                    layer.family() == below.family()
                        && !layer.facts().identity().isEmpty()
                        && layer.facts().identity().equals(below.facts().identity())
                        && layer.facts().measurements().equals(below.facts().measurements())));
  }

  List<Piece> hosts() {
    return pieces.stream()
        .filter(piece -> piece.part().isHost() || piece.appraisal().underlying().isPresent())
        .toList();
  }

  List<Piece> gpus(Piece host) {
    return devices(host).stream().filter(piece -> piece.part().is(Family.NVIDIA_GPU)).toList();
  }

  private List<Piece> devices(Piece host) {
    Set<Place> places =
        hosts().stream()
            .filter(other -> isSame(host.appraisal(), other.appraisal()))
            .map(other -> other.part().place())
            .collect(Collectors.toSet());
    return pieces.stream()
        .filter(
            piece -> piece.part().isDevice() && piece.host().filter(places::contains).isPresent())
        .toList();
  }

  /** As for oracles, only distinct and fully verified GPUs meet the policy's minimum. */
  void requireGpus(long required, Claims claims) {
    boolean verified = true;
    Map<String, Appraisal> owners = new HashMap<>();
    for (Piece host : hosts()) {
      List<Piece> gpus = gpus(host);
      // A report that is copied under several machines counts only for the first.
      gpus.forEach(gpu -> owners.putIfAbsent(deviceId(gpu), host.appraisal()));
      long present =
          owners.values().stream().filter(owner -> isSame(owner, host.appraisal())).count();
      if (present < required) {
        claims.fails(
            "compose.gpus",
            present + " GPU reports for " + host.part().place(),
            "at least " + required + " in the evidence file");
        return;
      }
      verified &= gpus.stream().noneMatch(Piece::isInconclusive);
    }
    if (!verified) {
      claims.missing("compose.gpus", "a full check of the GPUs, which the policy requires");
    }
  }

  /** In a file without a host, all devices count as one machine's. */
  void requireBoards(Claims claims) {
    List<List<Piece>> machines =
        hosts().isEmpty()
            ? List.of(pieces.stream().filter(piece -> piece.part().isDevice()).toList())
            : hosts().stream().map(this::devices).toList();
    for (List<Piece> devices : machines) {
      Map<String, Piece> distinct = new HashMap<>();
      devices.forEach(device -> distinct.put(deviceId(device), device));
      List<byte[]> reports = distinct.values().stream().map(each -> each.part().bytes()).toList();
      boolean areVerified = devices.stream().noneMatch(Piece::isInconclusive);
      Optional<String> objection =
          areVerified
              ? BoardRule.objection(
                  reports, distinct.values().stream().map(Piece::appraisal).toList())
              : BoardRule.objection(reports);
      objection.ifPresent(found -> claims.fails(BoardRule.CLAIM, found, BoardRule.EXPECTED));
      if (!areVerified) {
        claims.missing(
            BoardRule.CLAIM, "a full check of the GPUs and switches, which the policy requires");
      }
    }
  }

  /** A response may repeat a whole list, but no list may repeat a device. */
  void requireDistinctDevices(Claims claims) {
    Set<String> seen = new HashSet<>();
    for (Piece piece : pieces) {
      Place item = piece.part().place().parent();
      boolean isListed = piece.part().isDevice() && item.steps().getLast().startsWith("[");
      if (isListed && !seen.add(item.parent() + " " + piece.host() + " " + deviceId(piece))) {
        claims.fails("devices.distinct", "a repeated device at " + item, "each device once");
        return;
      }
    }
  }

  private static String deviceId(Piece device) {
    return device
        .appraisal()
        .facts()
        .identity()
        .getOrDefault("gpu-certificate", Hashes.sha256Hex(device.part().bytes()));
  }
}
