# Everything that `make test` needs from Debian, with a debugger and a language server.
FROM debian:12
COPY tools/deps.txt tools/install_deps.sh /opt/tools/
RUN /opt/tools/install_deps.sh all --no-npm \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends clangd gdb \
 && rm -rf /var/lib/apt/lists/*
