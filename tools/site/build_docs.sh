#!/usr/bin/env bash
# usage: build_docs.sh
#
# Builds the manual into build/site. A warning, a broken link or a resource from another host fails the build.
# So does a search that misses the answer to a question in check_search.mjs.
set -euo pipefail
cd "$(dirname "$0")/../.."
if ! command -v mkdocs >/dev/null; then
  echo "mkdocs is missing: install the Debian packages mkdocs and mkdocs-material" >&2
  exit 1
fi
mkdocs build
tools/site/check_site.py build/site
node tools/site/check_search.mjs build/site
echo "To read and search it, run: python3 -m http.server --bind 127.0.0.1 --directory build/site"
