#!/bin/sh
# Every node trains. node0 also runs Flower's server, and the cluster ends when its run does.
set -eu
export FLWR_TELEMETRY_ENABLED=0 FLWR_DISABLE_UPDATE_CHECK=1 FLWR_HOME=/tmp/flwr

# The cluster's network is encrypted already, so Flower needs no TLS.
flower-supernode --insecure --superlink node0:8000 --node-config 'data="/assay/in/data.csv"' &
[ "$ASSAY_NODE" = 0 ] || wait

flower-superlink --insecure --host 0.0.0.0 --disable-runtime-dependency-installation &
mkdir -p "$FLWR_HOME"
printf '[superlink.cluster]\naddress = "node0:8000"\ninsecure = true\n' >"$FLWR_HOME/config.toml"
until python3 -c 'import socket; socket.create_connection(("node0", 8000))' 2>/dev/null; do sleep 2; done
flwr run /assay/in/federated cluster --stream
