package network.assay.oracle.node.chain;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.loop.Turn;

/**
 * Passes chain events from the thread that follows the chain to the event loop. That thread calls
 * this class while it is using the database, so the calls must not block. They must also not lose
 * events if the loop's queue is full. Events are therefore buffered here, and at most one task is
 * queued to drain them.
 */
public final class ChainInbox implements ChainListener {
  public interface Reader {
    void onHead(Turn turn, Chain.Head head);

    void onReportAccepted(Turn turn, long epoch, long seq);

    void onJobMoved(Turn turn, long jobId, String event);

    void onEpoch(Turn turn, long epoch);
  }

  private final EventLoop loop;
  private final Reader reader;
  private final Queue<Consumer<Turn>> news = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean queued = new AtomicBoolean();
  private final AtomicBoolean headWaits = new AtomicBoolean();
  private volatile Chain.Head newest = new Chain.Head(0, 0);

  public ChainInbox(EventLoop loop, Reader reader) {
    this.loop = loop;
    this.reader = reader;
  }

  @Override
  public void onHead(Chain.Head head) {
    newest = head;
    if (headWaits.compareAndSet(false, true)) {
      news.add(turn -> {
        headWaits.set(false);
        reader.onHead(turn, newest);
      });
    }
    wake();
  }

  @Override
  public void onReportAccepted(long epoch, long seq) {
    add(turn -> reader.onReportAccepted(turn, epoch, seq));
  }

  @Override
  public void onJobMoved(long jobId, String event) {
    add(turn -> reader.onJobMoved(turn, jobId, event));
  }

  @Override
  public void onEpoch(long epoch) {
    add(turn -> reader.onEpoch(turn, epoch));
  }

  private void add(Consumer<Turn> one) {
    news.add(one);
    wake();
  }

  private void wake() {
    if (queued.compareAndSet(false, true) && !loop.offer(this::drain)) {
      queued.set(false); // the loop's queue is full, so retry on the next block
    }
  }

  private void drain(Turn turn) {
    queued.set(false);
    for (Consumer<Turn> one = news.poll(); one != null; one = news.poll()) {
      one.accept(turn);
    }
  }
}
