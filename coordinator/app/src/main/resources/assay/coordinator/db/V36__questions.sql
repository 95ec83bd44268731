-- The routers' questions, for the explorer. Each step keeps its block, so that a reorganisation can undo it.
-- Texts are UTF-8 in bytea columns, because they may contain NUL.
CREATE TABLE network_questions (
  id              bytea PRIMARY KEY,
  router          bytea NOT NULL,
  second_router   boolean NOT NULL,
  asked_block     bigint NOT NULL,
  log_index       integer NOT NULL,
  asked_s         bigint NOT NULL,
  asked_tx        text NOT NULL,
  asker           bytea NOT NULL,
  deadline_s      bigint NOT NULL,
  fee             numeric(39) NOT NULL,
  model           bytea NOT NULL,
  prompt          bytea NOT NULL,
  kind            text NOT NULL,
  choices         bytea[] NOT NULL,
  min             bigint NOT NULL,
  max             bigint NOT NULL,
  receiver        bytea NOT NULL,              -- zero without a callback
  min_lead        integer NOT NULL DEFAULT 0,  -- thousandths of a logit
  -- The answer or the refund:
  status          text NOT NULL DEFAULT 'OPEN',
  ended_block     bigint,
  ended_s         bigint,
  ended_tx        text,
  number          bigint,
  answer          bytea,
  provider        bytea,                       -- zero if no provider was paid
  callback_failed boolean NOT NULL DEFAULT false,
  -- The successful repetition of a failed callback:
  repeated_block  bigint,
  repeated_s      bigint,
  repeated_tx     text
);
CREATE INDEX network_questions_by_time ON network_questions (asked_s) INCLUDE (status, fee);
CREATE INDEX network_questions_by_block ON network_questions (asked_block, log_index);
CREATE INDEX network_questions_by_asker ON network_questions (asker, asked_block, log_index);
CREATE INDEX network_questions_by_tx ON network_questions USING gin ((ARRAY[asked_tx, ended_tx, repeated_tx]));
