# What the scripts share. Source it first: it sets the shell's options and changes into the root of the checkout.
# shellcheck shell=bash
set -euo pipefail
unset CDPATH
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# BAZEL may name another command, or carry start-up options ("bazel --output_base=/somewhere").
bazel() {
  local words
  read -r -a words <<< "${BAZEL:-bazel}"
  command "${words[@]}" "$@"
}

die() {
  echo "${0##*/}: $*" >&2
  exit 1
}

# Number of processors: the default of every --jobs.
cores() { nproc 2>/dev/null || echo 1; }

# python_with MODULE: prints a Python that has the module: the one on PATH, or else the system's.
python_with() {
  local python
  for python in python3 /usr/bin/python3; do
    if "$python" -c "import $1" 2> /dev/null; then echo "$python"; return; fi
  done
  return 1
}

# debian_libraries FILE: the shared libraries that the file loads, except the compiler's, which are newer than Debian's.
debian_libraries() { ldd "$1" | awk '$2 == "=>" && $1 !~ /^lib(stdc\+\+|gcc_s)\./ { print $3 }'; }

# package_of LIBRARY: the Debian package that has this file.
package_of() {
  dpkg-query -S "*${1#/usr}" | cut -d : -f 1 || die "$1 is in no Debian package; build on Debian 12, outside a conda environment"
}

# Debian's own sources among those of this machine, in the words of sources.list.
# shellcheck disable=SC2016  # apt-get expands them
debian_sources() {
  apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' 'Origin: Debian'
}
