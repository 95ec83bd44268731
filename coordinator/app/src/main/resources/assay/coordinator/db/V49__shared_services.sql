-- The rentals that are served at HTTPS addresses. Every replica of the coordinator follows this table.
CREATE TABLE service_rentals (
  job_id    bigint PRIMARY KEY,
  ticket    text NOT NULL,                    -- with which its agent attaches to any replica
  ending    boolean NOT NULL,                 -- its provider has announced its end
  retired   boolean NOT NULL DEFAULT false,   -- it gets no new request
  billed_at timestamptz NOT NULL
);

-- Where each running replica takes the connections that another one forwards.
CREATE TABLE service_relays (
  id      text PRIMARY KEY,
  host    text NOT NULL,
  port    integer NOT NULL,
  seen_at timestamptz NOT NULL
);
