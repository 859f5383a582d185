# A minimal mokv image with the executable and its libraries, but no shell. See docs/running/containers.md.
#   npm run package && podman build --format docker -t mokv .
#   npm run package && docker build -f Containerfile -t mokv .

# This stage only provides the C and C++ libraries; no commands run in it. Debian's own image lacks libatomic.
ARG LIBRARIES=docker.io/library/node:26-bookworm-slim
# The paths and the executable are for x86-64, whichever machine builds the image.
FROM --platform=linux/amd64 ${LIBRARIES} AS libraries

FROM --platform=linux/amd64 scratch
COPY --from=libraries /lib64/ld-linux-x86-64.so.2 /lib64/
COPY --from=libraries \
  /lib/x86_64-linux-gnu/libc.so.6 \
  /lib/x86_64-linux-gnu/libdl.so.2 \
  /lib/x86_64-linux-gnu/libgcc_s.so.1 \
  /lib/x86_64-linux-gnu/libm.so.6 \
  /lib/x86_64-linux-gnu/libpthread.so.0 \
  /usr/lib/x86_64-linux-gnu/libatomic.so.1 \
  /usr/lib/x86_64-linux-gnu/libstdc++.so.6 \
  /lib/x86_64-linux-gnu/
COPY --from=libraries /usr/share/doc/libc6/copyright /usr/share/doc/libc6/
COPY --from=libraries /usr/share/doc/gcc-*-base/copyright /usr/share/doc/gcc/
COPY --from=libraries /usr/share/common-licenses/GPL-3 /usr/share/common-licenses/LGPL-2.1 /usr/share/common-licenses/
# There is no shell to run mkdir, so create the directory by copying an empty one.
COPY --from=libraries --chown=65532:65532 /srv /var/lib/mokv
COPY release/mokv_*_linux_amd64/bin/mokv /usr/bin/
COPY release/mokv_*_linux_amd64/lib/mokv/classic-level.node /usr/lib/mokv/
COPY release/mokv_*_linux_amd64/share/doc/mokv/copyright \
  release/mokv_*_linux_amd64/share/doc/mokv/THIRD-PARTY-LICENSES.txt \
  release/mokv_*_linux_amd64/share/doc/mokv/sbom.cdx.json \
  /usr/share/doc/mokv/

LABEL org.opencontainers.image.title="mokv" \
  org.opencontainers.image.description="A replicated key-value store" \
  org.opencontainers.image.version="0.7.0" \
  org.opencontainers.image.licenses="MIT"

ENV HOME=/var/lib/mokv \
  TMPDIR=/var/lib/mokv \
  MOKV_BIND_ADDR=0.0.0.0:8401 \
  MOKV_METRICS_ADDR=0.0.0.0
USER 65532:65532
VOLUME /var/lib/mokv
EXPOSE 8400/tcp 8401/tcp 8401/udp 4000/tcp
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["/usr/bin/mokv", "health", "--http", "127.0.0.1:4000"]
ENTRYPOINT ["/usr/bin/mokv"]
CMD ["serve"]
