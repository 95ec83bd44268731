# Runs the recipe's Compose file without dstack and a GPU. TESTING.md lists the differences from the real VM.
services:
  agent:
    image: ${TEE_IMAGE:?}
    pull_policy: never
    runtime: runc
    # The test's network listens on loopback.
    network_mode: host
    ports: !reset []
    devices: !reset []
    environment:
      ASSAY_AGENT_TEE__COLLATERAL: /private/collateral
      SSL_CERT_FILE: /stand-ins/certificates.pem
    volumes:
      # These replace the recipe's mounts of the same targets, and its serial port.
      - ${VM:?}/dstack.sock:/private/dstack.sock
      - ${VM}/settings.json:/private/settings.json:ro
      - ${VM}/disk:/private/disk
      - ${VM}/console:/dev/ttyS0
      # The GPU's driver, and what Intel and NVIDIA would serve.
      - ${VM}/libnvidia-ml.so.1:/usr/lib/libnvidia-ml.so.1:ro
      - ${VM}/gpu.sock:/private/gpu.sock
      - ${VM}/collateral:/private/collateral:ro
      # The engine for the CPU.
      - ${CHECKOUT:?}/test-chain/confidential/engine.sh:/usr/local/bin/vllm:ro
      - ${CHECKOUT}/node-agent/engines/vllm-cpu.sh:/stand-ins/vllm-cpu.sh:ro
      - ${CPU_ENGINE:?}:/stand-ins/engines/${CPU_ENGINE_NAME:?}:ro
      # This machine may reach the model hub through a proxy with its own authority.
      - ${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}:/stand-ins/certificates.pem:ro
