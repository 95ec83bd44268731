package network.assay.coordinator.app.figures;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Transaction;

/**
 * Records how long each device is connected to this coordinator and has an offer. It uses chain
 * time, so that the records are comparable with job durations. Third parties cannot verify them.
 */
public final class OnlineTimeRecorder {
  private final Database database;
  private final String holder;
  private final Supplier<Set<Address>> connected;
  private final Supplier<Set<Address>> sellingTokens;

  /** For each device that was online at the last check, the chain time since when it is online. */
  private final Map<Address, Long> since = new HashMap<>();

  /**
   * Creates a recorder.
   *
   * @param holder the unique id of this process
   * @param connected the devices that could take a job
   * @param sellingTokens the devices with an inference offer
   */
  public OnlineTimeRecorder(
      Database database,
      String holder,
      Supplier<Set<Address>> connected,
      Supplier<Set<Address>> sellingTokens) {
    this.database = database;
    this.holder = holder;
    this.connected = connected;
    this.sellingTokens = sellingTokens;
  }

  /** Records which devices are online now. The time between calls sets the records' precision. */
  public void step() {
    Set<Address> here = connected.get();
    Set<Address> selling = new HashSet<>(sellingTokens.get());
    if (here.isEmpty() && selling.isEmpty()) {
      since.clear();
      return;
    }
    database.run(tx -> {
      Optional<Long> at =
          tx.sql("SELECT at_s FROM network_through").query((row, _) -> row.getLong(1)).optional();
      if (at.isPresent()) { // Chain time is unknown until the first block has been read.
        selling.addAll(selling(tx, here));
        keep(tx, selling, at.get());
      }
    });
  }

  private static Set<Address> selling(Transaction tx, Set<Address> here) {
    return Set.copyOf(
        tx.sql("SELECT DISTINCT device FROM offers WHERE device=ANY(?)")
            .param(here.stream().map(Address::toArray).toArray(byte[][]::new))
            .query((row, _) -> Address.of(row.getBytes(1)))
            .list());
  }

  private void keep(Transaction tx, Set<Address> selling, long atS) {
    since.keySet().retainAll(selling);
    selling.forEach(device -> since.putIfAbsent(device, atS));
    List<Map.Entry<Address, Long>> all = List.copyOf(since.entrySet());
    tx.sql(
            "INSERT INTO network_seen(device, holder, from_s, to_s, model)"
                + " SELECT s.device, ?, s.from_s, ?, coalesce((SELECT max(nullif(o.hardware,"
                + " '')::jsonb->>'gpuModel') FROM offers o WHERE o.device=s.device), '')"
                + " FROM unnest(?, ?) s(device, from_s)"
                + " ON CONFLICT (device, holder, from_s) DO UPDATE"
                + " SET to_s=greatest(network_seen.to_s, excluded.to_s), model=excluded.model",
            holder,
            atS,
            all.stream().map(e -> e.getKey().toArray()).toArray(byte[][]::new),
            all.stream().map(Map.Entry::getValue).toArray(Long[]::new))
        .update();
  }
}
