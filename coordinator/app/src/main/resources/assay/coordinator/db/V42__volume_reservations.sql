-- The space that a rental's order has reserved for its volume.
CREATE TABLE volume_reservations (
  job_id      bigint PRIMARY KEY,
  volume      bytea NOT NULL,
  consumer    bytea NOT NULL,
  size_bytes  bigint NOT NULL,  -- of the files that the rental can always save
  base_bytes  bigint NOT NULL,  -- what earlier rentals have stored
  limit_bytes bigint NOT NULL,  -- that, and room for this rental's snapshots
  until_at    timestamptz NOT NULL
);

-- What each volume may still store, and nobody else may use.
CREATE VIEW reserved_space AS
  SELECT volume, consumer, max(limit_bytes) AS limit_bytes, greatest(0, max(limit_bytes) - coalesce(
    (SELECT sum(greatest(f.bytes, 16384)) FROM volume_files f WHERE f.volume = r.volume), 0))::bigint AS bytes
  FROM volume_reservations r
  WHERE until_at > now() AND NOT EXISTS (SELECT 1 FROM attempts a WHERE a.job_id = r.job_id AND a.unplaced IS NOT NULL)
  GROUP BY volume, consumer;

-- The size of the volume's files, as the device reports it. Agents up to release 0.5.0 report none.
ALTER TABLE rentals ADD COLUMN volume_bytes bigint;
