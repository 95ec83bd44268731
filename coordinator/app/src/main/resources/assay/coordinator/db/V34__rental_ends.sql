-- A metered job can leave its machine long before the market closes it.
ALTER TABLE attempts ADD COLUMN vacated boolean NOT NULL DEFAULT false;

ALTER TABLE rentals
  ADD COLUMN stage      smallint NOT NULL DEFAULT 0,     -- RentalStage in coordinator.proto
  ADD COLUMN note       text NOT NULL DEFAULT '',        -- its device's warning, or why it ended
  ADD COLUMN unanswered boolean NOT NULL DEFAULT false,  -- its device did not open the last tunnel
  ADD COLUMN discarded  boolean NOT NULL DEFAULT false;  -- its consumer gave up the last snapshot

-- The rental for which the device has missed a challenge.
ALTER TABLE confirmed_devices ADD COLUMN excused_by bigint;

CREATE TABLE volumes (
  volume       bytea PRIMARY KEY,
  paid_bytes   bigint NOT NULL DEFAULT 0,  -- the size that its rentals have paid for
  until_at     timestamptz NOT NULL,       -- when all its files expire
  pruned_order bigint NOT NULL DEFAULT 0   -- rentals up to this volume_order cannot be undone
);

-- Existing volumes keep their expiry, and get room to be pruned.
INSERT INTO volumes(volume, paid_bytes, until_at)
  SELECT f.volume, 2 * sum(f.bytes), coalesce(max(h.until_at), now() + interval '30 days')
  FROM volume_files f JOIN holdings h USING (holder, root) GROUP BY f.volume;

ALTER TABLE volume_files
  ADD COLUMN writer    bigint NOT NULL DEFAULT 0,  -- the volume_order of the rental that added it; 0 for the owner
  ADD COLUMN hidden_by bigint,                     -- the volume_order of a later rental that deleted it
  ADD COLUMN added_at  timestamptz NOT NULL DEFAULT now();
