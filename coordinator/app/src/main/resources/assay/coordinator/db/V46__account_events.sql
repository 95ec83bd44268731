-- The events from which an account's holdings are found, so that no page searches the chain.
CREATE TABLE account_events (
  block       bigint NOT NULL,
  log_index   integer NOT NULL,
  contract    bytea NOT NULL,
  subject     bytea NOT NULL,                -- the first indexed parameter, such as a session's id
  account     bytea,                         -- whose money it moved into the contract, if anyone's
  ended_block bigint NOT NULL,               -- the largest bigint while it may hold money
  log         text NOT NULL,                 -- JSON
  PRIMARY KEY (block, log_index)
);
CREATE INDEX account_events_by_subject ON account_events (subject);
CREATE INDEX account_events_by_account ON account_events (account, ended_block) WHERE account IS NOT NULL;
CREATE INDEX account_events_by_contract ON account_events (contract);
CREATE INDEX account_events_by_end ON account_events (ended_block) WHERE account IS NOT NULL;
