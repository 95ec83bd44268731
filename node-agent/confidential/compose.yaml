# dstack measures this text. app-compose.sh puts the image's digest into it.
services:
  agent:
    image: IMAGE
    runtime: nvidia
    environment:
      NVIDIA_VISIBLE_DEVICES: all
      NVIDIA_DRIVER_CAPABILITIES: compute,utility
    init: true
    restart: always
    # The agent finishes its answers and claims its sales before it stops.
    stop_grace_period: 16m
    # No file and no process outlasts the container, apart from the data in /private/disk.
    read_only: true
    tmpfs:
      - /memory:exec,mode=755,size=100g
      - /tmp:exec,size=16g
    shm_size: 8g
    ulimits:
      core: 0
    logging:
      driver: none
    volumes:
      - /var/run/dstack.sock:/private/dstack.sock
      - /dstack/user_config:/private/settings.json:ro
      - /dstack/persistent/assay:/private/disk
    devices:
      - /dev/ttyS0
    # Health and metrics.
    ports:
      - "7372:7372"
