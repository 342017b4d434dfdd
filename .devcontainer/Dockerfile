# Everything that `make test` needs from Debian, with a debugger and a language server.
FROM debian:12
COPY tools/deps.txt /opt/deps.txt
RUN apt-get update -qq \
 && grep -v '^#' /opt/deps.txt | awk 'NF { print $1 }' \
  | DEBIAN_FRONTEND=noninteractive xargs apt-get install -y -qq --no-install-recommends ca-certificates clangd gdb \
 && rm -rf /var/lib/apt/lists/*
