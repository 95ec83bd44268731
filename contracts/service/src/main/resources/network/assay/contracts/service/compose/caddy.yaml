  caddy:
    <<: *defaults
    image: caddy:2.11.2
    volumes: ["./config/Caddyfile:/etc/caddy/Caddyfile:ro,z", "caddy:/data"]

