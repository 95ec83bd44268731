package network.assay.oracle.node.committee;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.report.TimerId;

/**
 * The timers of one {@link Seat}. Setting a timer again reschedules it. Each job has several
 * timers, so timers with the same start and delay share one event. Runs on the event loop.
 */
final class SeatTimers {
  /**
   * How often this node may postpone sending its next commitments or revealed verdicts while a
   * quorum has not received its earlier messages. Without this backpressure, the message load could
   * keep a busy committee from deciding.
   */
  private static final int UNHEARD_MAX = 20;

  private record Alarm(long setAtMs, long delayMs) {}

  private final EventLoop loop;
  private final BooleanSupplier heard;
  private final BiConsumer<Turn, TimerId> due;
  private final Map<TimerId, Alarm> newest = new HashMap<>();
  private final Map<Alarm, List<TimerId>> waiting = new HashMap<>();

  /**
   * @param heard whether a quorum has received this node's latest messages
   */
  SeatTimers(EventLoop loop, BooleanSupplier heard, BiConsumer<Turn, TimerId> due) {
    this.loop = loop;
    this.heard = heard;
    this.due = due;
  }

  void set(Turn turn, TimerId id, long delayMs) {
    Alarm alarm = new Alarm(turn.nowMs(), delayMs);
    newest.put(id, alarm);
    waiting.computeIfAbsent(alarm, this::start).add(id);
  }

  private List<TimerId> start(Alarm alarm) {
    List<TimerId> ids = new ArrayList<>();
    loop.after(
        alarm.delayMs(),
        turn -> {
          waiting.remove(alarm);
          ids.forEach(id -> ring(turn, id, alarm, 0));
        });
    return ids;
  }

  private void ring(Turn turn, TimerId id, Alarm alarm, int waited) {
    boolean speaks = id instanceof TimerId.Commitments || id instanceof TimerId.Reveals;
    if (speaks && waited < UNHEARD_MAX && !heard.getAsBoolean()) {
      loop.after(alarm.delayMs(), later -> ring(later, id, alarm, waited + 1));
    } else if (newest.remove(id, alarm)) {
      due.accept(turn, id);
    }
  }

  void clear() {
    newest.clear();
  }
}
