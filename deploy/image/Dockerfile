# The release container image. scripts/release.sh builds it, and so do the Python, npm and
# Maven packages on macOS and Windows. The build context contains linux_ARCH/holdfast.
# Virtual time needs glibc. Debian 13 has Python 3.13, Node.js 20, Java 21 and PostgreSQL 17.
ARG BASE=docker.io/library/debian:trixie-slim
FROM ${BASE}
RUN apt-get update && apt-get install -y --no-install-recommends \
      python3 python3-pip nodejs default-jre-headless ruby redis-server postgresql libfaketime \
 && rm -rf /var/lib/apt/lists/*
ARG TARGETARCH
COPY linux_${TARGETARCH}/holdfast /usr/local/bin/holdfast
# Works for any user that the container runs as.
ENV XDG_CACHE_HOME=/tmp/cache
WORKDIR /work
ENTRYPOINT ["/usr/local/bin/holdfast"]
