  NAME:
    <<: *assay
    command: [ROLE, up, --config, ROLE.json]
    environment:
      HOME: /var/lib/assay/data
      ASSAY_MODELS: /models
      PREFIX_MANAGEMENT_LISTEN: 127.0.0.1:PORT
    volumes:
      - ./FOLDER:/var/lib/assay:ro,z
      - ./FOLDER/data:/var/lib/assay/data:z
      - ./models:/models:z
      - ./config/passwd:/etc/passwd:ro,z
    healthcheck:
      test: [CMD, wget, -Y, "off", -qO-, "http://127.0.0.1:PORT/actuator/health/liveness"]
      start_period: 10m

