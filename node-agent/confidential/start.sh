#!/bin/sh
# The entry point of the image. It takes no argument and no variable from the host.
set -eu
export PATH="/opt/renderer/bin:$PATH" XDG_CACHE_HOME=/memory/cache XDG_STATE_HOME=/memory/state ASSAY_NO_INSTALL=1
# The disk only saves the next download. The agent uses a copy in /memory, which it hashes.
export HF_HOME=/private/disk/hub
export ASSAY_AGENT_MANAGEMENT_LISTEN=0.0.0.0:7372
# vLLM's user can write to /tmp, so the agent unpacks its native libraries elsewhere.
export ASSAY_JAVA_OPTS='-Djava.io.tmpdir=/memory/tmp -XX:+DisableAttachMechanism -XX:-UsePerfData'
mkdir -p /memory/cache/assay
install -d -m 700 /memory/tmp /memory/state
ln -s /opt/renderer "/memory/cache/assay/renderer-$(sed -n 's/^vllm==//p' /opt/renderer/requirements.txt)"
cd /memory
exec /opt/assay/bin/assay agent confidential /private/settings.json \
  --memory /memory --disk /private/disk --console /dev/ttyS0
