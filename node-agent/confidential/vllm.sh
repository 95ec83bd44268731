#!/bin/sh
# Runs vLLM as a user that can reach neither dstack's socket nor the agent's files. The host chooses the model, and a
# model that took over vLLM could otherwise have keys of its own attested for any other model.
export HOME=/tmp/vllm XDG_CACHE_HOME=/tmp/vllm/cache HF_HOME=/tmp/vllm/hub HF_HUB_OFFLINE=1
exec setpriv --reuid 65534 --regid 65534 --clear-groups --no-new-privs /opt/renderer/vllm "$@"
