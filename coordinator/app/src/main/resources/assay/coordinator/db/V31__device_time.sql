-- For a device's latest time on offer. The function network_time stays for older coordinators on the same database.
CREATE INDEX network_seen_latest ON network_seen (device, to_s);
