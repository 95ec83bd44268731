package network.assay.agent.app.job;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.Multiplier;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.DrawnAnswer;
import network.assay.contracts.protocol.matrix.EntryOpening;
import network.assay.contracts.protocol.matrix.JobDraw;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.contracts.protocol.matrix.Operands;
import network.assay.contracts.protocol.work.MatrixDraw;
import network.assay.contracts.protocol.work.MatrixOpening;
import network.assay.contracts.protocol.work.MatrixRoots;

/**
 * A job that multiplies matrices in rounds. For each round, the journal stores its part of the
 * result and the Merkle roots of its rows. Rows that oracles sample are recomputed.
 */
final class BuiltInMatrixWork implements JobWork {
  /** The work may use 1/2 of the run window. The rest is reserved for evidence. */
  private static final int PART_OF_WINDOW = 2;

  private final Ticket ticket;
  private final Journal journal;
  private final Optional<Multiplier> multiplier;
  private final Map<Bytes32, byte[]> opened = new ConcurrentHashMap<>();

  BuiltInMatrixWork(Ticket ticket, Ports ports) {
    this.ticket = ticket;
    this.journal = ports.journal();
    this.multiplier = ports.runtime().multiplier();
  }

  private Multiplier multiplier() throws WorkRefusedException {
    return multiplier.orElseThrow(
        () -> new WorkRefusedException("This agent no longer runs matrix jobs."));
  }

  @Override
  public Optional<String> unusable(byte[] bytes) throws WorkRefusedException {
    MatrixInput input = MatrixInput.parse(bytes);
    long needS = input.products() / multiplier().productsPerS();
    long haveS = ticket.order().runWindowS() / PART_OF_WINDOW;
    if (needS > haveS) {
      return Optional.of(
          "RUN_WINDOW_TOO_SHORT: The window leaves %s s, but the work needs %s s."
              .formatted(haveS, needS));
    }
    long sealed = MatrixResult.bytes(input) + ResultSealing.OVERHEAD_BYTES;
    int most = ticket.spec().resultBytesMax();
    return sealed <= most
        ? Optional.empty()
        : Optional.of(
            "RESULT_TOO_LARGE: The result needs %s bytes, but the limit is %s."
                .formatted(sealed, most));
  }

  private MatrixInput input() {
    return MatrixInput.parse(journal.artifact(ticket.jobId(), Artifact.INPUT).orElseThrow());
  }

  @Override
  public WorkOutcome run(LiveLog log) throws WorkRefusedException, InterruptedException {
    MatrixInput input = input();
    for (int round = journal.unitCount(ticket.jobId()); round < input.rounds(); round++) {
      ByteArrayOutputStream roots = new ByteArrayOutputStream();
      ByteArrayOutputStream product = new ByteArrayOutputStream();
      SortedSet<Integer> all =
          IntStream.range(0, input.n()).boxed().collect(Collectors.toCollection(TreeSet::new));
      multiplier()
          .rows(
              operands(input, round),
              all,
              (row, entries) -> {
                roots.writeBytes(MatrixRoots.row(entries).root().toArray());
                if (input.isGiven()) {
                  product.writeBytes(bytes(entries));
                }
              });
      byte[] rows = roots.toByteArray();
      byte[] result = input.isGiven() ? product.toByteArray() : tree(rows).root().toArray();
      journal.putUnit(ticket.jobId(), round, rows, result);
      log.say(round, "metric", "rounds=" + (round + 1));
    }
    return WorkOutcome.COMPLETED;
  }

  private static byte[] bytes(int[] entries) {
    byte[] bytes = new byte[entries.length * Integer.BYTES];
    ByteBuffer.wrap(bytes).asIntBuffer().put(entries);
    return bytes;
  }

  private Operands operands(MatrixInput input, int round) {
    Bytes32 before = round == 0 ? Bytes32.ZERO : rowRoots(round - 1).root();
    return input.operands(ticket.jobId(), round, before);
  }

  /** Returns the Merkle tree over the row roots of a finished round. */
  private Merkle.Tree rowRoots(int round) {
    return tree(journal.unit(ticket.jobId(), round).rows());
  }

  private static Merkle.Tree tree(byte[] rowRoots) {
    List<Bytes32> roots = new ArrayList<>();
    for (int at = 0; at < rowRoots.length; at += Bytes32.SIZE) {
      roots.add(Bytes32.of(Arrays.copyOfRange(rowRoots, at, at + Bytes32.SIZE)));
    }
    return MatrixRoots.round(roots);
  }

  private List<Bytes32> roundRoots() {
    return IntStream.range(0, journal.unitCount(ticket.jobId()))
        .mapToObj(round -> rowRoots(round).root())
        .toList();
  }

  @Override
  public Made made() {
    MatrixInput input = input();
    Bytes32 root = MatrixRoots.work(roundRoots()).root();
    Bytes plaintext = Bytes.start();
    for (int round = 0; round < input.rounds(); round++) {
      plaintext.raw(journal.unit(ticket.jobId(), round).result());
    }
    return new Made(
        input.seedOf(ticket.jobId()),
        input.rounds(),
        input.n(),
        input.operandRoot(),
        root,
        root,
        plaintext.toArray());
  }

  @Override
  public boolean opensOneSample() {
    return true;
  }

  @Override
  public byte[] opening(WorkCommit commit, List<Bytes32> seeds) {
    Bytes32 seed = seeds.getFirst();
    return opened.computeIfAbsent(
        seed, _ -> new DrawnAnswer(seed, open(JobDraw.of(commit, seed))).toBytes());
  }

  private byte[] open(MatrixDraw draw) {
    MatrixInput input = input();
    List<Bytes32> roots = roundRoots();
    Merkle.Tree work = MatrixRoots.work(roots);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      for (var drawn : draw.rows().entrySet()) {
        int round = drawn.getKey();
        MatrixOpening.write(
            out,
            new MatrixOpening.Round(
                round,
                proved(roots, work, round),
                round == 0 ? MatrixOpening.Round.NOBODY : proved(roots, work, round - 1)));
        Merkle.Tree tree = rowRoots(round);
        for (var row : again(input, round, drawn.getValue()).entrySet()) {
          MatrixOpening.write(
              out, new MatrixOpening.Row(row.getKey(), tree.path(row.getKey()), row.getValue()));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("an array cannot fail", e);
    }
    return bytes.toByteArray();
  }

  private static MatrixOpening.Proved proved(List<Bytes32> roots, Merkle.Tree work, int round) {
    return new MatrixOpening.Proved(roots.get(round), work.path(round));
  }

  private SortedMap<Integer, int[]> again(MatrixInput input, int round, SortedSet<Integer> wanted) {
    TreeMap<Integer, int[]> rows = new TreeMap<>();
    try {
      multiplier().rows(operands(input, round), wanted, rows::put);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while rows were computed again", e);
    } catch (WorkRefusedException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    return rows;
  }

  @Override
  public EntryOpening entry(int round, int i, int j) throws PortException {
    MatrixInput input = input();
    if (round < 0 || round >= input.rounds()) {
      throw new PortException("expected a round below " + input.rounds() + ", got " + round);
    }
    int[] row = again(input, round, new TreeSet<>(List.of(i))).values().iterator().next();
    return EntryOpening.of(input, roundRoots(), round, rowRoots(round), i, j, row);
  }
}
