# The service and its store, for development. See docs/guides/testing.md.
services:
  kv:
    image: ${KV_IMAGE:-kvcluster/storage-node:dev}
    environment:
      KV_TOKEN: development
    volumes:
      - kv-data:/data
  payments:
    build: .
    image: example/payments:dev
    environment:
      KV_SERVER: kv:50051
      KV_PLAINTEXT_TOKEN: development
    ports:
      - 127.0.0.1:${PORT:-8000}:8080
    depends_on:
      kv: {condition: service_healthy}
volumes:
  kv-data:
