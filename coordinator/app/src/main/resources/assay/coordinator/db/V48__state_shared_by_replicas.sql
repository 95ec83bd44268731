-- The devices that serve voucher sessions through each replica. Every replica rewrites its own rows.
CREATE UNLOGGED TABLE session_devices (
  replica       text NOT NULL,
  device        bytea NOT NULL,
  offer         bytea NOT NULL,              -- ABI words
  offer_hash    bytea NOT NULL,
  models        text[] NOT NULL,
  long_passages boolean NOT NULL,
  seen_at       timestamptz NOT NULL DEFAULT now()
);

-- Requests on their way to the replica that has their device's stream. Unlogged, so their text reaches no WAL archive.
CREATE UNLOGGED TABLE session_asks (
  id         text PRIMARY KEY,
  device     bytea NOT NULL,
  ask        bytea NOT NULL,                 -- SessionAsk
  taken_by   text,                           -- the replica
  answer     bytea,                          -- SessionAnswer
  created_at timestamptz NOT NULL DEFAULT now()
);

-- The key of all cluster relays. It has one row.
CREATE TABLE cluster_relay_key (
  only_row    boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  private_key text NOT NULL,
  public_key  text NOT NULL,
  imported    boolean NOT NULL               -- from the data folder of an earlier release
);

CREATE TABLE cluster_relays (
  slot        integer PRIMARY KEY,           -- its port, less the first port of the replica that runs it
  wallet      bytea NOT NULL,
  authority   text NOT NULL,
  certificate text NOT NULL,
  revoked     text[] NOT NULL DEFAULT '{}',
  endpoint    text NOT NULL DEFAULT '',
  generation  bigint NOT NULL DEFAULT 0      -- when it was started, in ms; 0 while it waits for a start
);

CREATE TABLE cluster_nodes (
  job_id       bigint PRIMARY KEY,
  slot         integer NOT NULL REFERENCES cluster_relays ON DELETE CASCADE,
  billed_at_ms bigint NOT NULL
);

-- The parts of unfinished uploads that lie in the object store, so that any replica can continue them.
CREATE TABLE upload_parts (
  upload     bytea NOT NULL,
  from_byte  bigint NOT NULL,
  to_byte    bigint NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (upload, from_byte, to_byte)
);
