package network.assay.agent.app.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.Phase;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.GpuPool.Card;
import network.assay.agent.execute.container.PublicPorts;
import network.assay.agent.execute.container.SharedCards;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobSpec;

/**
 * Allocates exclusive resources to jobs: whole GPUs and host ports. An allocation is journaled
 * first, so a job keeps it after a restart and no two jobs share a resource.
 */
public final class ResourceAllocator {
  /** The phases in which a job's container may be running. */
  private static final Set<Phase> WORKING =
      EnumSet.of(Phase.ACCEPTED, Phase.EXECUTING, Phase.FAILING);

  private static final Object LENDING = new Object();

  private final Journal journal;

  public ResourceAllocator(Journal journal) {
    this.journal = journal;
  }

  /**
   * Allocates the job's GPUs, or returns those that it already has.
   *
   * @throws PortException if too few are free
   */
  List<Card> cards(long jobId, int count, GpuPool pool, SharedCards shared) throws PortException {
    if (count == 0) {
      return List.of();
    }
    return lend(
            jobId,
            Artifact.CARDS,
            taken ->
                pool.choose(
                        count,
                        taken.stream().map(line -> card(line).uuid()).collect(Collectors.toSet()),
                        shared)
                    .map(cards ->
                        cards.stream().map(card -> card.uuid() + " " + card.device()).toList()))
        .stream()
        .map(ResourceAllocator::card)
        .toList();
  }

  List<Card> cardsOf(long jobId) {
    return journal.artifact(jobId, Artifact.CARDS).stream()
        .flatMap(bytes -> lines(bytes).stream())
        .map(ResourceAllocator::card)
        .toList();
  }

  /** Returns the UUIDs of the GPUs that are allocated to jobs. */
  public Set<String> lentCards() {
    return taken(Artifact.CARDS).stream()
        .map(line -> card(line).uuid())
        .collect(Collectors.toSet());
  }

  public boolean isRented(String uuid) {
    return taken(
            Artifact.CARDS,
            entry -> JobSpec.parse(entry.assignment().spec()).has(ContainerFeature.RENTAL))
        .stream()
        .anyMatch(line -> card(line).uuid().equals(uuid));
  }

  private static Card card(String line) {
    String[] words = line.split(" ", 2);
    return new Card(words[0], words[1]);
  }

  /**
   * Allocates a host port for each served port, or returns the job's existing allocation.
   *
   * @throws PortException if too few are free
   */
  SortedMap<Integer, Integer> ports(long jobId, List<Integer> served, PublicPorts range)
      throws PortException {
    List<String> lent =
        lend(
            jobId,
            Artifact.PORTS,
            taken ->
                range
                    .choose(
                        served.size(),
                        taken.stream().map(Integer::valueOf).collect(Collectors.toSet()))
                    .map(ports -> ports.stream().map(String::valueOf).toList()));
    SortedMap<Integer, Integer> leading = new TreeMap<>();
    for (int i = 0; i < served.size(); i++) {
      leading.put(served.get(i), Integer.valueOf(lent.get(i)));
    }
    return leading;
  }

  /**
   * Returns the job's existing allocation, or makes and stores a new one.
   *
   * @param choose picks the resources, given those that other jobs hold
   */
  private List<String> lend(
      long jobId, Artifact kind, Function<Set<String>, Optional<List<String>>> choose)
      throws PortException {
    synchronized (LENDING) {
      Optional<byte[]> lent = journal.artifact(jobId, kind);
      if (lent.isPresent()) {
        return lines(lent.get());
      }
      Set<String> taken = taken(kind);
      List<String> chosen =
          choose
              .apply(taken)
              .orElseThrow(() ->
                  new PortException(
                      "Too few %s are free: other jobs use %d.".formatted(kind, taken.size())));
      return lines(journal.putOnce(jobId, kind, String.join("\n", chosen).getBytes(UTF_8)));
    }
  }

  private Set<String> taken(Artifact kind) {
    return taken(kind, _ -> true);
  }

  private Set<String> taken(Artifact kind, Predicate<Journal.Entry> which) {
    Set<String> taken = new HashSet<>();
    for (Journal.Entry entry : journal.unfinished()) {
      if (WORKING.contains(entry.phase())
          && !Vacancy.hasVacated(journal, entry.assignment().jobId(), entry.phase())
          && which.test(entry)) {
        journal
            .artifact(entry.assignment().jobId(), kind)
            .ifPresent(bytes -> taken.addAll(lines(bytes)));
      }
    }
    return taken;
  }

  private static List<String> lines(byte[] bytes) {
    return new String(bytes, UTF_8).lines().toList();
  }
}
