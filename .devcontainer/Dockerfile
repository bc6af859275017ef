# A Linux environment for "make run" and "make test" on macOS and Windows. The Maven wrapper downloads Maven.
FROM eclipse-temurin:25-jdk-noble
RUN apt-get update \
    && apt-get install -y --no-install-recommends curl git jq make openssl procps redis-tools \
    && rm -rf /var/lib/apt/lists/*
