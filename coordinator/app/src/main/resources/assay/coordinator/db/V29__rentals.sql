-- Rented machines, what their consumers have signed in advance, and the files of their volumes.
CREATE TABLE rentals (
  job_id             bigint PRIMARY KEY,
  volume             bytea,                       -- set when its device first asks for it
  volume_order       bigint,                      -- the highest one of a volume may write
  volume_token       text UNIQUE,
  host_key           text,
  host_key_signature bytea,
  reachable_ms       bigint NOT NULL DEFAULT 0,   -- the time that is billed
  seen_ms            bigint NOT NULL DEFAULT 0,   -- the last report of the running machine
  contact_ms         bigint NOT NULL DEFAULT 0,   -- the last report of any kind
  stopped            boolean NOT NULL DEFAULT false
);
CREATE INDEX rentals_of_volume ON rentals (volume, volume_order) WHERE volume IS NOT NULL;
CREATE SEQUENCE volume_order;

CREATE TABLE rental_vouchers (
  job_id    bigint NOT NULL,
  minute    integer NOT NULL,   -- from 1; it pays for this many minutes in all
  signature bytea NOT NULL,
  PRIMARY KEY (job_id, minute)
);

CREATE TABLE rental_tranches (
  job_id         bigint NOT NULL,
  funded         numeric NOT NULL,   -- the escrow before it
  amount         numeric NOT NULL,
  valid_after_s  bigint NOT NULL,
  valid_before_s bigint NOT NULL,
  signature      bytea NOT NULL,
  PRIMARY KEY (job_id, funded)
);

CREATE TABLE volume_files (
  volume  bytea NOT NULL,
  kind    text NOT NULL,
  name    text NOT NULL,
  holder  text NOT NULL,
  root    bytea NOT NULL,
  bytes   bigint NOT NULL,
  arrival bigint NOT NULL DEFAULT nextval('volume_order'),
  PRIMARY KEY (volume, kind, name),
  FOREIGN KEY (holder, root) REFERENCES holdings ON DELETE CASCADE
);
CREATE INDEX volume_files_of_holding ON volume_files (holder, root);
