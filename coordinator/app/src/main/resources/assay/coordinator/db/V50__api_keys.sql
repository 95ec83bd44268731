-- Hosted API keys. Their balances are on chain.
CREATE TABLE api_keys (
  account     bytea PRIMARY KEY,
  wallet      bytea NOT NULL,
  number      integer NOT NULL,             -- among the wallet's keys, from 0
  secret_hash bytea UNIQUE,                 -- NULL for a key that was found on chain after a restore
  name        text NOT NULL,
  spend_max   bigint,                       -- in each period; NULL for no limit
  period      text NOT NULL,
  models      text[] NOT NULL,              -- empty for all
  reduced     boolean NOT NULL,             -- whether it buys the reduced tier
  revoked_s   bigint,
  returns     integer NOT NULL DEFAULT 0,   -- the transfers back to the wallet
  due_s       bigint,                       -- the next check for money to return
  UNIQUE (wallet, number)
);
CREATE INDEX api_keys_due ON api_keys (due_s) WHERE due_s IS NOT NULL;

-- Each request of a key: its signed maximum until it is settled, and then its cost.
CREATE TABLE api_key_charges (
  request bytea PRIMARY KEY,
  account bytea NOT NULL,
  at_s    bigint NOT NULL,
  model   text NOT NULL,
  amount  numeric(39) NOT NULL,
  settled boolean NOT NULL DEFAULT false
);
CREATE INDEX api_key_charges_by_account ON api_key_charges (account, at_s);
CREATE INDEX api_key_charges_by_time ON api_key_charges (at_s);
CREATE INDEX api_key_charges_open ON api_key_charges (account) WHERE NOT settled AND amount > 0;
CREATE INDEX api_key_charges_released ON api_key_charges (at_s) WHERE NOT settled AND amount = 0;

-- The sums of the settled charges, which outlast them.
CREATE TABLE api_key_days (
  account bytea NOT NULL,
  day     bigint NOT NULL,                  -- since 1970, in UTC
  spent   numeric(39) NOT NULL,
  PRIMARY KEY (account, day)
);
