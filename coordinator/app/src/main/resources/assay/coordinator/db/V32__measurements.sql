-- What the oracles measured of a device in a reported hour. Only the newest 24 hours are kept.
CREATE TABLE network_measurements (
  round         bigint NOT NULL REFERENCES network_reports ON DELETE CASCADE,
  device        bytea NOT NULL,
  uptime        smallint NOT NULL,           -- answered echoes per thousand
  download_kbit integer NOT NULL,
  upload_kbit   integer NOT NULL,
  files         smallint NOT NULL,           -- sponsored files that passed
  PRIMARY KEY (device, round)
);
CREATE INDEX network_measurements_by_round ON network_measurements (round);
