-- The running coordinators. Each renews its row, and agents connect to all of them.
CREATE TABLE inference_replicas (
  id      text PRIMARY KEY,
  seen_at timestamptz NOT NULL,
  devices integer NOT NULL,
  paused  text NOT NULL  -- the offers that failed its probes, as DEVICE:MODEL with spaces between
);

-- The sweep pages through the pending receipts without rewriting them.
DROP INDEX inference_receipts_due;
CREATE INDEX inference_receipts_due ON inference_receipts (due_s, id) WHERE due_s IS NOT NULL;
CREATE INDEX inference_sessions_closed ON inference_sessions (ends_at_s) WHERE state = 'CLOSED';
