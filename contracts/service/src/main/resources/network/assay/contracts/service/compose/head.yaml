# Start with: docker compose up --detach --wait
# Never run a role from its folder while its container runs. Two processes with one key can lose its stake.
# "assay network move" and "retire" remove a service. If you move a role by hand, delete its block, or "up" starts it again.
x-defaults: &defaults
  network_mode: host
  restart: unless-stopped
  # A coordinator or an agent finishes its running answers for up to 15 minutes.
  stop_grace_period: 16m
  logging: {driver: json-file, options: {max-size: 100m}}

x-assay: &assay
  <<: *defaults
  image: localhost/assay:VERSION
  user: "USER"
  security_opt: [no-new-privileges]

services:
