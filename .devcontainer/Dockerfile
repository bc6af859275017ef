# A Linux environment for "make run" and .ci/run on macOS and Windows. The Maven wrapper downloads Maven.
FROM golang:1.27 AS go
FROM mambaorg/micromamba:2.9.0 AS micromamba

FROM eclipse-temurin:25-jdk-noble
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates curl git jq make openssl procps redis-tools \
    && rm -rf /var/lib/apt/lists/*
COPY --from=go /usr/local/go /usr/local/go
# "make lint" installs ShellCheck with micromamba.
COPY --from=micromamba /bin/micromamba /usr/local/bin/micromamba
RUN micromamba create --yes --quiet --prefix /opt/tools --override-channels --channel conda-forge python=3.15 nodejs=26 kubernetes-client \
    && micromamba clean --yes --all
ENV PATH=$PATH:/usr/local/go/bin:/opt/tools/bin
